package session

import (
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// listGrowth bounds how much a list's ages grow until the take-over. Had its leader served for longer, there
// would be a newer list.
const listGrowth = renewEvery

// start names one start of a node.
type start struct {
	node  string
	epoch uint64
}

// silence is for how long a start has been silent when a leader takes it over, and how much of
// that passed under leaders that had taken it over silent.
type silence struct{ age, graceUsed time.Duration }

// notes are the newest answer that a leader gave this node.
type notes struct {
	mu     sync.Mutex
	at     time.Duration
	answer liveness.SessionRenewalAnswer
}

// set takes the answer of a leader, as of now on the clock; one of an earlier term changes nothing.
func (n *notes) set(a liveness.SessionRenewalAnswer, now time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if a.Term >= n.answer.Term {
		n.answer, n.at = a, now
	}
}

// get is the notes at time now on the clock.
func (n *notes) get(now time.Duration) liveness.SessionNotes {
	n.mu.Lock()
	defer n.mu.Unlock()
	return liveness.SessionNotes{Term: n.answer.Term, Age: now - n.at, Silent: n.answer.Silent, Returning: n.answer.Returning}
}

// inherit takes the ages of the starts that have not renewed in this term from a node's notes, if those
// are the newest so far of an earlier term. The leader may have none of its own, as after a restart.
func (t *table) inherit(n liveness.SessionNotes) {
	t.mu.Lock()
	defer t.mu.Unlock()
	n.Age -= t.clock.Now() + t.clock.Skipped() - t.began // as of the take-over
	if n.Age < 0 || n.Age > t.outage {
		return // of a leader that was already replaced, or from before an outage
	}
	if n.Term == 0 || n.Term >= t.term {
		return
	}
	t.returning = max(t.returning, t.began+n.Returning)
	if had := t.inherited; n.Term < had.Term || n.Term == had.Term && n.Age >= had.Age {
		return
	}
	t.inherited = n
	known := make(map[start]silence, len(n.Silent))
	for _, s := range n.Silent {
		known[start{s.Node, s.Epoch}] = silence{age: s.Age + min(n.Age, listGrowth), graceUsed: min(s.GraceUsed, s.Age)}
	}
	for key, e := range t.entries {
		if e.takenOver && !e.renewed {
			e.seen, e.graceUsed = t.began-known[key].age, known[key].graceUsed
		}
	}
}
