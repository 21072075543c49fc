package checkpoint

import (
	"math"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// Notes are what this node knows of silent leases while another leads: the latest
// list of a leader, less those of which it knows a later beat. The zero value is ready to
// use; safe for concurrent use.
type Notes struct {
	mu     sync.Mutex
	term   uint64
	at     time.Duration
	leases map[uint32]liveness.SilentLease
}

// Set replaces the notes by a list of a term's leader that came at time now.
func (n *Notes) Set(term uint64, list []liveness.SilentLease, now time.Duration) {
	leases := make(map[uint32]liveness.SilentLease, len(list))
	for _, l := range list {
		leases[l.Number] = l
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.term, n.at, n.leases = term, now, leases
}

// Any tells whether there are notes.
func (n *Notes) Any() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.leases) > 0
}

// Lists reports whether the notes hold a lease as silent.
func (n *Notes) Lists(ref registry.LeaseRef) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.leases[ref.Number]
	return l.Grant == ref.Grant && l.Age > 0
}

// Forget notes that leases were renewed. They stay in the notes as such until the next
// list: another node's notes may say otherwise.
func (n *Notes) Forget(refs ...registry.LeaseRef) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, ref := range refs {
		n.forgetLocked(ref)
	}
}

// ForgetRenewed is Forget for those of refs whose verdict says that they were renewed.
func (n *Notes) ForgetRenewed(refs []registry.LeaseRef, verdicts []liveness.Verdict) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.leases) == 0 {
		return
	}
	for i, ref := range refs {
		if verdicts[i] == liveness.BeatRenewed {
			n.forgetLocked(ref)
		}
	}
}

func (n *Notes) forgetLocked(ref registry.LeaseRef) {
	if l, noted := n.leases[ref.Number]; noted && l.Grant == ref.Grant {
		n.leases[ref.Number] = liveness.SilentLease{LeaseRef: ref}
	}
}

// List is what the notes say at time now.
func (n *Notes) List(now time.Duration) liveness.SilentNotes {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.leases == nil {
		return liveness.SilentNotes{Age: math.MaxUint32} // no list ever came
	}
	s := liveness.SilentNotes{Term: n.term, Age: Milliseconds(now - n.at), Leases: make([]liveness.SilentLease, 0, len(n.leases))}
	for _, l := range n.leases {
		s.Leases = append(s.Leases, l)
	}
	return s
}

// Milliseconds is a duration as lists carry it.
func Milliseconds(d time.Duration) uint32 {
	return uint32(min(max(d.Milliseconds(), 0), math.MaxUint32))
}
