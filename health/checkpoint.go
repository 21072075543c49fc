package health

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/health/lease"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

const (
	// askTimeout bounds the question to the other nodes at a take-over; until it is
	// answered they buffer the beats that come.
	askTimeout = 250 * time.Millisecond
	// silentEvery is how often the list is sent to each node at most: a little less than
	// the time between the empty batches of a node that has notes, so that none of them comes
	// just too early for it.
	silentEvery = 400 * time.Millisecond
	// maxNodes bounds the nodes that lists are sent to.
	maxNodes = 64
)

// loadCheckpoints is what this node and the others know of silent leases as a term begins.
func (m *Monitor) loadCheckpoints(ctx context.Context, term uint64) checkpoint.Restored {
	var all []liveness.SilentNotes
	if m.opts.Peers != nil {
		ctx, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		all = m.opts.Peers.AskSilent(ctx)
	}
	return checkpoint.Merge(append(all, m.notes.List(m.opts.Now())), term)
}

// Silent is what this node knows of silent leases, for another that takes over: from the
// last scan while it leads, or believes so, and else from the lists of leaders. It does not
// block.
func (m *Monitor) Silent() liveness.SilentNotes {
	if t := m.term.Load(); t != nil {
		list, at := t.silent()
		return liveness.SilentNotes{Term: t.number, Age: checkpoint.Milliseconds(m.opts.Now() - at), Leases: list}
	}
	return m.notes.List(m.opts.Now())
}

// Renewed is called for a leader's broadcast: leases that this node may note as silent and
// that are not. It does not block.
func (m *Monitor) Renewed(refs []registry.LeaseRef) { m.notes.Forget(refs...) }

// lists is what the lists of silent leases are made of.
type lists struct {
	mu sync.Mutex
	// candidates are the leases to be listed after the last scan, made at scanAt in lease time
	// and scanNow on the clock; the slice is never changed.
	candidates []uint32
	scanAt     time.Duration
	scanNow    time.Duration
	// sent is when each node last got the list.
	sent map[string]time.Duration
}

func newLists() lists { return lists{sent: make(map[string]time.Duration)} }

// note replaces the candidates, those first that were silent at the scan.
func (l *lists) note(f *lease.Findings, now time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.candidates, l.scanAt, l.scanNow = slices.Concat(f.Candidates, f.Sample), f.At, now
}

// due tells whether a node is to get the list at time now, and notes that it does.
func (l *lists) due(node string, now time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.sent[node]
	if known && now-last < silentEvery || !known && len(l.sent) >= maxNodes {
		return false
	}
	l.sent[node] = now
	return true
}

// firstLook notes silent leases before the first scan is due: a term may end sooner.
func (t *leaderTerm) firstLook() {
	var f lease.Findings
	t.table.Scan(t.table.Now(), &f)
	t.lists.note(&f, t.opts.Now())
}

// silent lists the silent leases, and tells as of when: now, unless the next scan is
// overdue. Then the process stood still, and ages end there.
func (t *leaderTerm) silent() (list []liveness.SilentLease, at time.Duration) {
	t.lists.mu.Lock()
	candidates, last, lastNow := t.lists.candidates, t.lists.scanAt, t.lists.scanNow
	t.lists.mu.Unlock()
	now := min(t.table.Now(), last+t.opts.ScanInterval+lease.MaxLate)
	return t.table.Expiring(candidates, now), lastNow + now - last
}

// silentFor is the list for a node, and whether it is due.
func (t *leaderTerm) silentFor(node string) ([]liveness.SilentLease, bool) {
	if !t.lists.due(node, t.opts.Now()) {
		return nil, false
	}
	list, _ := t.silent()
	return list, true
}
