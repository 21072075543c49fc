package mistakes

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
)

func numbered(i int) config.Key {
	return config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: fmt.Sprint("app-", i)}
}

func TestReads_AreBounded(t *testing.T) {
	log := NewLog(nil)
	for host := range 2 * maxRecords / MaxSubjects {
		var r Reads
		for i := range 2 * MaxSubjects {
			r.Note(numbered(i), false)
		}
		if len(r.all) != MaxSubjects {
			t.Fatalf("a connection keeps %d", len(r.all))
		}
		log.Disconnected(Client{Host: fmt.Sprint("10.0.0.", host)}, &r)
	}
	kept := 0
	for _, reader := range log.Report(Question{Reads: &Watches{}}).Readers {
		kept += len(reader.Reads)
	}
	if kept != maxRecords {
		t.Errorf("a node keeps %d", kept)
	}
}

// BenchmarkNote is all that a repeated read over gRPC pays.
func BenchmarkNote(b *testing.B) {
	var r Reads
	k := numbered(0)
	for b.Loop() {
		r.Note(k, true)
	}
}

func TestAbsentReads_GrowLinearlyWithTheConnectionsOfOneClient(t *testing.T) {
	allocations := func(connections int) float64 {
		readers := make([]Reader, connections)
		for i := range readers {
			readers[i] = Reader{Client: Client{Host: "10.0.0.1"}, Reads: []Read{{Key: numbered(i), Found: true}}}
		}
		return testing.AllocsPerRun(1, func() { absentReads(readers) })
	}
	few := allocations(maxReaders / 10)
	if many := allocations(maxReaders); many > 20*few {
		t.Errorf("ten times the connections take %.0f allocations in place of %.0f", many, few)
	}
}
