package raftnode

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// testFSM counts registrations by address and keeps what a Node asks of it.
type testFSM struct {
	mu      sync.Mutex
	changed chan struct{}
	state   testState
	terms   []uint64
	writing func()                        // runs while a snapshot is written
	held    atomic.Pointer[chan struct{}] // holds up registrations until it is closed
	removed atomic.Pointer[roster.Record]
	// storedLevel, if set, replaces the feature level of the snapshot that the node starts from.
	storedLevel uint32
}

type testState struct {
	Index     uint64
	Cluster   string
	Level     uint32
	Members   roster.Roster
	Instances map[string]int // "ip:port service" -> times registered
}

func newTestFSM() *testFSM {
	return &testFSM{changed: make(chan struct{}), state: testState{Instances: make(map[string]int)}}
}

func (f *testFSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

func (f *testFSM) ApplyBatch(logs []*raft.Log) []any {
	if held := f.held.Load(); held != nil && slices.ContainsFunc(logs, registers) {
		<-*held
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	answers := make([]any, len(logs))
	for i, l := range logs {
		f.state.Index = l.Index
		if l.Type == raft.LogCommand {
			answers[i] = f.apply(l)
		}
	}
	close(f.changed)
	f.changed = make(chan struct{})
	return answers
}

func (f *testFSM) apply(l *raft.Log) []command.Result {
	entry, err := codec.DecodeEntry(l.Data)
	if err != nil {
		panic(err)
	}
	results := make([]command.Result, len(entry.Commands))
	for i, c := range entry.Commands {
		results[i] = f.applyCommand(l, c)
	}
	return results
}

func (f *testFSM) applyCommand(l *raft.Log, c command.Command) command.Result {
	result := command.Result{Index: l.Index}
	switch c := c.(type) {
	case command.Attempt:
		if c.Term == l.Term {
			result = f.applyCommand(l, c.Command)
		} else {
			result.Err = registry.ErrNotLeader
		}
		result.Attempt = c.ID
	case command.TermStart:
		f.terms = append(f.terms, c.Term)
	case command.FeatureLevel:
		f.state.Level = c.Level
	case command.ClusterInit:
		f.state.Cluster = c.ClusterID
	case command.MembersSet:
		members, refusal := f.state.Members.With(c.Records, l.Index, 0)
		if refusal == nil {
			f.state.Members = members
		}
		result.Err = refusal
	case command.Register:
		f.state.Instances[nameOf(c)]++
		result.Changed = true
	case command.ServiceDelete:
		result.Err = registry.ErrServiceNotFound
	}
	return result
}

func registers(l *raft.Log) bool {
	entry, _ := codec.DecodeEntry(l.Data)
	return slices.ContainsFunc(entry.Commands, func(c command.Command) bool {
		if attempt, is := c.(command.Attempt); is {
			c = attempt.Command
		}
		return c.CommandKind() == command.KindRegister
	})
}

func nameOf(c command.Register) string {
	key, _ := command.KeyOf(c)
	return key.String()
}

func (f *testFSM) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	b, err := json.Marshal(f.state)
	return testSnapshot{b, f.writing}, err
}

type testSnapshot struct {
	state   []byte
	writing func()
}

func (s testSnapshot) Persist(sink raft.SnapshotSink) error {
	if s.writing != nil {
		s.writing()
	}
	if _, err := sink.Write(s.state); err != nil {
		return err
	}
	return sink.Close()
}

func (testSnapshot) Release() {}

func (f *testFSM) Restore(r io.ReadCloser) error {
	defer r.Close()
	state := testState{}
	if err := json.NewDecoder(r).Decode(&state); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	state.Level = cmp.Or(f.storedLevel, state.Level)
	f.storedLevel = 0
	f.state = state
	close(f.changed)
	f.changed = make(chan struct{})
	return nil
}

func (f *testFSM) Applied() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Index
}

func (f *testFSM) WaitApplied(ctx context.Context, index uint64) error {
	for {
		f.mu.Lock()
		reached, changed := f.state.Index >= index, f.changed
		f.mu.Unlock()
		if reached {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return registry.ErrTimeout
		}
	}
}

func (*testFSM) IndexOffset() uint64 { return 0 }

func (*testFSM) SkipAhead(time.Time) uint64 { return 0 }

func (f *testFSM) LogApplied() uint64 { return f.Applied() }

func (f *testFSM) WaitLogApplied(ctx context.Context, index uint64) error {
	return f.WaitApplied(ctx, index)
}

func (f *testFSM) ClusterID() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Cluster
}

// Digest moves with every entry, as the real one does with the last entry time.
func (f *testFSM) Digest() (uint64, registry.Digest) {
	at := f.Applied()
	return at, registry.Digest{byte(at), byte(at >> 8)}
}

func (f *testFSM) FeatureLevel() uint32 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return max(1, f.state.Level)
}

func (f *testFSM) Members() roster.Roster {
	if r := f.removed.Load(); r != nil {
		return roster.Roster{*r}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Members
}

func (f *testFSM) count() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.state.Instances)
}

// times tells how often an instance was registered.
func (f *testFSM) times(c command.Register) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Instances[nameOf(c)]
}
