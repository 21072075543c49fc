package fsm

import (
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// HidesOldClaims reports whether the end of a session would remove no instance, but would show other values
// of a claim that waits for the leader's verdict.
func (r *Reader) HidesOldClaims(session string) (hides bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	s := r.state.Sessions.Peek(session)
	if s == nil {
		return false
	}
	for _, p := range s.Services {
		for _, a := range p.Addresses {
			key := a.In(p.Service)
			waiting := r.state.Covered[key]
			if len(waiting) == 0 {
				return false
			}
			shown := r.state.Reg.Instance(key).Registered()
			if outbox.Usable(shown) && !outbox.Usable(&registry.Instance{Spec: waiting[0].Spec}) { // the end takes it out of traffic
				return false
			}
			_, challenged := r.state.Challenges[registry.Claim{Key: key, Session: waiting[0].Session}]
			hides = hides || challenged && shown != nil && shown.Session == session && !shown.Spec.Equal(waiting[0].Spec)
		}
	}
	return hides
}

// WaitingClaims is how many claims wait behind the one that an instance shows.
func (r *Reader) WaitingClaims(key registry.InstanceKey) int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.state.Covered[key])
}
