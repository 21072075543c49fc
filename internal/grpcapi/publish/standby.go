package publish

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// The state holds only the newest claims on an address. A node keeps the displaced claims of its connections on standby,
// and publishes them again as the others end.

const (
	// refillEvery is how often a node with such claims looks at the claims that are left.
	refillEvery = 250 * time.Millisecond
	// refillPause follows a refill that was refused, as by a quota.
	refillPause = 5 * time.Second
	// refillBelow is the number of waiting claims below which it adds one. That is early enough for a scale-down to leave no gap.
	refillBelow = registry.MaxCovered / 2
)

// standby has the sessions whose claim on a key was displaced. Only runEvents uses it.
type standby map[registry.InstanceKey]map[*session]bool

func (r standby) add(key registry.InstanceKey, s *session) {
	if r[key] == nil {
		r[key] = make(map[*session]bool)
	}
	r[key][s] = true
}

// end follows an operator's removal of an instance, which ends every claim.
func (r standby) end(key registry.InstanceKey) {
	for s := range r[key] {
		s.forget(key)
	}
	delete(r, key)
}

// refill publishes one claim on each key that is short of them, and drops those that are back or no longer wanted.
func (m *Manager) refill() {
	for key, sessions := range m.standby {
		for s := range sessions { // in random order, so each is looked at in time
			if !s.misses(key) {
				delete(sessions, s)
				continue
			}
			if m.shortOfClaims(key) {
				s.publishAgain(key.Service)
			}
			break
		}
		if len(sessions) == 0 {
			delete(m.standby, key)
		}
	}
}

func (m *Manager) shortOfClaims(key registry.InstanceKey) bool {
	service := m.opts.State.Service(key.Service)
	if !service.Holds(key.Address()) {
		return true
	}
	return service.Instance(key.Address()).Ephemeral && m.opts.State.WaitingClaims(key) < refillBelow
}

// misses reports whether the client wants a key that the state does not have from it.
func (s *session) misses(key registry.InstanceKey) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.wants[key.Service]
	atKey := func(spec registry.Spec) bool { return spec.Address == key.Address() }
	if w == nil || !slices.ContainsFunc(w.specs, atKey) && !slices.ContainsFunc(w.committed, atKey) {
		return false
	}
	record, found := s.m.opts.State.Session(s.info.ID)
	return !found || !slices.Contains(record.Publication(key.Service), key.Address())
}

// publishAgain sends a service's set once more, unless one is on its way. It does not block.
func (s *session) publishAgain(key registry.ServiceKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.wants[key]
	if w == nil || w.settled != w.version || time.Now().UnixNano() < s.refillAfter {
		return
	}
	w.version++
	w.refill = w.version
	w.repeat = false
	w.batch = false // the client has not called, so nothing is withdrawn from its other connections
	s.enqueue(w)
	wasIdle := s.wake()
	if wasIdle {
		go s.reconcile(false)
	}
}
