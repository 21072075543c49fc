package fsm

import (
	"encoding/gob"
	"errors"
	"flag"
	"hash/crc32"
	"os"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"
	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var recordRelease = flag.String("record-release", "", "store this build's log as that of the release with this `version`")

// The least numbers of entries in a release's log. An upgrade from the release runs at its own level.
const (
	entriesAtOwnLevel     = 1000
	entriesAtEarlierLevel = 30
)

// Without the flag, this only checks that a short log can be recorded.
func TestReleases_Record(t *testing.T) {
	r := logRecorder{node: newNode(t), seed: int(crc32.ChecksumIEEE([]byte(*recordRelease)) >> 8)}
	if *recordRelease == "" {
		r.playLevel(Level-1, entriesAtEarlierLevel)
		return
	}
	for level := uint32(1); level < Level; level++ {
		r.playLevel(level, entriesAtEarlierLevel)
	}
	r.playLevel(Level, entriesAtOwnLevel)
	writeReleaseLog(t, *recordRelease, r.entries)
	t.Logf("recorded %d entries", len(r.entries))
}

// logRecorder joins the short logs of genLog into a long one that stays at each feature level for a while.
type logRecorder struct {
	*node
	seed    int
	entries []recordedEntry
}

func (r *logRecorder) playLevel(level uint32, entries int) {
	r.record(r.entry(command.FeatureLevel{Level: level}))
	end := len(r.entries) + entries
	for len(r.entries) < end {
		for _, l := range r.draw() {
			if r.raisesLevel(l) {
				break
			}
			r.record(l)
		}
	}
	if r.FeatureLevel() != level {
		r.tb.Fatalf("the log has left feature level %d for %d", level, r.FeatureLevel())
	}
}

// draw continues the log on a copy of the node, because genLog applies all that it draws.
func (r *logRecorder) draw() []*raft.Log {
	r.seed++
	return rapid.Custom(func(t *rapid.T) []*raft.Log {
		f := New(Options{})
		defer f.Close()
		load(r.tb, f, save(r.tb, r.FSM))
		logs, _ := genLog(t, f, new(*r.script))
		return logs
	}).Example(r.seed)
}

func (r *logRecorder) raisesLevel(l *raft.Log) bool {
	if l.Type != raft.LogCommand {
		return false
	}
	entry, err := codec.DecodeEntry(l.Data)
	if err != nil {
		r.tb.Fatal(err)
	}
	return slices.ContainsFunc(entry.Commands, func(c command.Command) bool {
		raise, is := c.(command.FeatureLevel)
		return is && raise.Level > r.FeatureLevel()
	})
}

func (r *logRecorder) record(l *raft.Log) {
	e := recordedEntry{Index: l.Index, Term: l.Term, Type: l.Type, Data: l.Data}
	e.Outcome = e.applyTo(r.FSM)
	r.entries = append(r.entries, e)
	r.index = l.Index
	r.term = l.Term
	r.time = r.LastTime()
}

// writeReleaseLog refuses to replace a log.
func writeReleaseLog(t *testing.T, version string, entries []recordedEntry) {
	t.Helper()
	file, err := os.OpenFile(releaseLogPath(version), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	zip, err := zstd.NewWriter(file, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		t.Fatal(errors.Join(err, file.Close()))
	}
	err = gob.NewEncoder(zip).Encode(entries)
	err = errors.Join(err, zip.Close(), file.Close())
	if err != nil {
		t.Fatal(err)
	}
}
