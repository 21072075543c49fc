package fsm

import (
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/fsm/apply"
	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/measure"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// taken is a snapshot as Raft persists it, while Apply goes on.
type taken struct {
	*state.Capture
	metrics *measure.Metrics
}

var _ raft.FSMSnapshot = (*taken)(nil)

// Snapshot captures the state: it copies the maps of services and the lists of
// tombstones and sessions, no service and no instance. After an entry that could not be applied it is
// an error: Raft counts that entry as applied, and a snapshot without it would be kept as
// one that holds it.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	if f.broken != nil {
		return nil, f.broken
	}
	return &taken{f.Capture(), f.metrics}, nil
}

// Capture returns the applied state, which can be written while Apply goes on.
func (f *FSM) Capture() *state.Capture {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.Capture()
}

// Persist writes the snapshot to sink and closes it, or cancels it on an error.
func (s *taken) Persist(sink raft.SnapshotSink) error {
	start := measure.Now()
	if err := s.Write(sink); err != nil {
		_ = sink.Cancel() // the first error is the one to tell
		return fmt.Errorf("write snapshot of index %d: %w", s.Header.Index, err)
	}
	if err := sink.Close(); err != nil {
		return fmt.Errorf("close snapshot of index %d: %w", s.Header.Index, err)
	}
	s.metrics.Snapshot.Observe(measure.Now().Sub(start).Seconds())
	return nil
}

// Release lets go of the captured state.
func (s *taken) Release() { s.Capture = nil }

// Restore replaces the state by that of a snapshot. The new state is built beside the
// old one and checked whole; on an error the old one stays. Lease observers are told of
// a reset and of each lease, session observers of a reset, listeners of the feed of a resync.
func (f *FSM) Restore(from io.ReadCloser) error {
	start := measure.Now()
	read, texts, err := state.Read(from)
	if err != nil {
		return fmt.Errorf("restore snapshot: %w", err)
	}
	f.replace(read, texts, false, start, "restored a snapshot")
	f.wake()
	return nil
}

// switchState completes an entry that holds a RestoreSwitch. It loads the backup outside the lock, so
// reads go on.
func (f *FSM) switchState(e *command.Entry, results []command.Result) {
	start, accepted := measure.Now(), f.tx.Switch
	if next, texts := apply.Switch(f.tx, e, results); next != nil {
		f.replace(next, texts, accepted.KeepLive, start, "restore: applied")
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.storeApplied()
}

// replace goes on with another state, whose loading began at start, and logs message. keptLive says that
// it has all leases and sessions of the present one.
func (f *FSM) replace(next *state.State, texts intern.Table, keptLive bool, start time.Time, message string) {
	before := f.state // only this goroutine changes it, so reads go on during the comparison
	replaced := replacementOf(before, next)
	f.mu.Lock()
	f.state = next
	f.tx.Restart(next, texts)
	f.ring = ring{}
	f.ring.add(next.Index, next.Sum)
	if keptLive {
		f.grantAddedLeases(before)
	} else {
		f.resetLeasesAndSessions()
	}
	for _, l := range f.events {
		replaced.tell(l)
	}
	f.storeApplied()
	f.mu.Unlock()
	f.feed.Replaced()
	services, instances := f.Counts()
	elapsed := measure.Now().Sub(start)
	f.metrics.Restore.Observe(elapsed.Seconds())
	f.log.Info(message, "index", f.Applied(), "services", services, "instances", instances, "took", elapsed)
}

// grantAddedLeases leaves the other leases their age, so a restore keeps no dead instance listed.
func (f *FSM) grantAddedLeases(before *state.State) {
	f.state.EachLease(func(l registry.Lease) {
		if before.Leases.Get(l.Number).In == nil {
			told{f}.LeaseGranted(l)
		}
	})
}

func (f *FSM) resetLeasesAndSessions() {
	for _, o := range f.observers {
		o.LeasesReset()
		f.state.EachLease(o.LeaseGranted)
	}
	for _, o := range f.sessionObservers {
		o.SessionsReset()
	}
}
