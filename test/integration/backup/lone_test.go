package backup_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// farAhead is the state of the leader m at the index to which a restore by Raft's snapshot jumped, below feature level 6.
func farAhead(m *cluster.Member) *state.Capture {
	var snapshot bytes.Buffer
	must(0, m.Node.State().Capture().Write(&snapshot))
	s, _, err := state.Read(&snapshot)
	must(s, err).SkipAhead(0)
	return s.Capture()
}

// leaveSnapshot gives the stopped m the directory of a leader that was killed while it loaded a
// restore: the snapshot is the newest on disk, and the log is untouched.
func (r *rig) leaveSnapshot(m *cluster.Member, restored *state.Capture) {
	s := must(store.Open(store.Options{
		Dir: m.Dir, Retain: 2, CacheEntries: 1, LockTimeout: time.Second, Log: hclog.NewNullLogger(), Fatal: func(error) {},
	}))
	taken := must(s.Snapshots.List()) // at stops, which a killed node does not get to
	var err error
	for _, snapshot := range taken {
		err = errors.Join(err, os.RemoveAll(filepath.Join(m.Dir, "snapshots", snapshot.ID)))
	}
	last := taken[0]
	_, addresses := raft.NewInmemTransport("")
	sink := must(s.Snapshots.Create(last.Version, restored.Header.Index, restored.Header.Term, last.Configuration, last.ConfigurationIndex, addresses))
	if err := errors.Join(err, restored.Write(sink), sink.Close(), s.Close()); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) lists(m *cluster.Member, service string, want int) {
	r.t.Helper()
	r.save(m) // linearizable
	if got := m.Healthy(service); got != want {
		r.t.Fatalf("%s lists %d instances of %s, want %d", m.ID, got, service, want)
	}
}

func TestLoneRestore_AcknowledgesNothingUntilItIsWiped(t *testing.T) {
	onEachLogStore(t, func(t *testing.T, r *rig) {
		r.add("orders", "10.0.0.1")
		lone := r.Leader()
		restored := farAhead(lone)
		lone.Stop()
		r.add("orders", "10.0.0.2")
		r.leaveSnapshot(lone, restored)
		lone.Start()
		for _, m := range r.Others(lone) {
			m.Stop()
			m.Start()
		}
		r.add("orders", "10.0.0.3")
		r.Until("the node knows that it is alone", lone.Node.Raft().HoldsLoneRestore)

		leader := r.Leader()
		third := r.Others(leader)[0]
		if third == lone {
			third = r.Others(leader)[1]
		}
		third.Stop()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := leader.Node.Raft().Propose(ctx, command.NoOp{}); err == nil {
			t.Fatal("an entry was committed by the acknowledgement of a node that holds a restore alone")
		}
		third.Start()
		r.lists(third, "orders", 3)

		lone.Stop()
		lone.Wipe()
		lone.Start()
		r.WaitReady()
		r.lists(lone, "orders", 3)
		r.holds(r.save(third))
	})
}

// An older version let such a node acknowledge entries, which Raft ignores when it votes.
func TestLoneRestore_KeepsWhatAnOlderVersionAcknowledged(t *testing.T) {
	onEachLogStore(t, func(t *testing.T, r *rig) {
		r.add("orders", "10.0.0.1")
		lone := r.Leader()
		restored := farAhead(lone)
		lone.Stop()
		r.add("orders", "10.0.0.2")
		lone.Start()
		holder := r.Leader()
		lacking := r.Others(holder)[0]
		if lacking == lone {
			lacking = r.Others(holder)[1]
		}
		r.lists(lacking, "orders", 2)
		lacking.Stop()
		r.add("orders", "10.0.0.3")
		lone.Stop()
		holder.Stop()
		r.leaveSnapshot(lone, restored)

		lone.Start()
		lacking.Start()
		for end := time.Now().Add(3 * r.ElectionTimeout()); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
			if id, _, _ := lacking.Node.Raft().Leader(); id != "" {
				t.Fatalf("%s was elected without an acknowledged write", id)
			}
		}
		holder.Start()
		r.lists(lacking, "orders", 3)
	})
}

// When the node returns before the others have gone on, its restore may still win.
func TestLoneRestore_AfterAllNodesStoppedEndsInOneHistory(t *testing.T) {
	onEachLogStore(t, func(_ *testing.T, r *rig) {
		r.add("orders", "10.0.0.1")
		lone := r.Leader()
		restored := farAhead(lone)
		r.add("orders", "10.0.0.2")
		others := r.Others(lone)
		for _, m := range append(others, lone) {
			m.Stop()
		}
		r.leaveSnapshot(lone, restored)
		lone.Start()
		others[0].Start()
		r.add("orders", "10.0.0.3")
		others[1].Start()
		r.holds(r.save(lone))
		r.lists(others[1], "orders", 2)
	})
}
