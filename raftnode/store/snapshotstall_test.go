package store

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// BenchmarkAppendBesideSnapshots prints how long snapshots of a million instances hold up appends to the log.
func BenchmarkAppendBesideSnapshots(b *testing.B) {
	const rounds, mebibytes = 9, 160
	s, err := Open(Options{Dir: b.TempDir(), Retain: 2, CacheEntries: 256, Backend: WAL, LockTimeout: time.Second, Log: hclog.NewNullLogger()})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	var slowest atomic.Int64
	var over atomic.Bool
	var appends sync.WaitGroup
	defer appends.Wait()
	defer over.Store(true)
	appends.Go(func() {
		for index := uint64(1); !over.Load(); index++ {
			began := time.Now()
			if err := s.Log.StoreLog(&raft.Log{Index: index, Term: 1, Data: make([]byte, 200)}); err != nil {
				b.Error(err)
				return
			}
			slowest.Store(max(slowest.Load(), int64(time.Since(began))))
			time.Sleep(time.Millisecond)
		}
	})
	stalls := map[string][]time.Duration{}
	note := func(phase string) {
		time.Sleep(300 * time.Millisecond) // for the append that was held
		stalls[phase] = append(stalls[phase], time.Duration(slowest.Swap(0)).Round(time.Millisecond))
	}
	chunk := bytes.Repeat([]byte{1}, 64<<10)
	for round := range uint64(rounds) {
		note("idle")
		sink, err := s.Snapshots.Create(1, 1+round, 1, raft.Configuration{}, 1, nil)
		for i := 0; err == nil && i < mebibytes<<20/len(chunk); i++ {
			_, err = sink.Write(chunk)
		}
		if err != nil {
			b.Fatal(err)
		}
		note("write")
		if err := sink.Close(); err != nil { // from the third on it also removes the oldest
			b.Fatal(err)
		}
		note("close")
	}
	for _, phase := range []string{"idle", "write", "close"} {
		fmt.Printf("%-5s slowest append: median %v of %v\n", phase, slices.Sorted(slices.Values(stalls[phase]))[rounds/2], stalls[phase])
	}
}
