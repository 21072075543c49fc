package configservice

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

// maxCopies bounds the keys that one node names as held back, and also its refused listeners.
const maxCopies = 1000

// Held is the state of the hold.
type Held struct {
	Protection Protection
	// Copies has a watch of each key that only clients have, from each member and up to a bound. Some may be refused.
	Copies []Listening
	// Refused are the sorted addresses of listeners that have a content and are refused.
	Refused    []string
	Unanswered []string
}

// Held is for administrators, and for callers who need no login. The error is a *Denied.
func (a Access) Held(ctx context.Context) (h Held, err error) {
	if !a.who.Admin && a.who.Caller != nil {
		return h, &Denied{Cause: ErrHold}
	}
	s := a.gate.service
	_, _ = s.confirmed(ctx) // another node may just have set the hold; without a majority, this node's state must do
	h.Protection = s.Protection()
	if h.Protection == Unprotected {
		return h, nil
	}
	found, unanswered := a.gate.roster.Listeners(ctx, ListenerQuery{Held: true, Refused: true})
	view := s.replica.Configs()
	for _, l := range found {
		if l.Refusal != nil {
			h.Refused = append(h.Refused, l.Address)
		}
		if l.Refusal == nil || view.Get(l.Key) == nil {
			h.Copies = append(h.Copies, l)
		}
	}
	slices.Sort(h.Refused)
	h.Refused = slices.Compact(h.Refused)
	h.Unanswered = unanswered
	return h, nil
}

// copies lists one listener for each key that is held back, and if asked the refused ones. It needs the service's lock.
func (s *Service) copies(refused bool) (found []Listening) {
	view := s.replica.Configs()
	if s.protection(view) == Unprotected {
		return nil
	}
	for _, watches := range s.watchers {
		for w := range watches {
			if w.orphan(view) {
				found = append(found, listening(w.listener.client, w.Watch, nil))
				break
			}
		}
		if len(found) == maxCopies {
			break
		}
	}
	if refused {
		found = append(found, s.refused.withCopies(view, time.Now())...)
	}
	return found
}

// withCopies lists refused clients that have a content: each address, and each key that v lacks.
func (t *refusals) withCopies(v *config.View, now time.Time) (found []Listening) {
	t.sweep(now)
	named := map[string]bool{}
	for k, refusals := range t.byKey {
		unnamedKey := v.Get(k) == nil
		for _, r := range refusals {
			l := r.listening(now)
			adds := unnamedKey || !named[l.Address]
			if !r.hasCopy || !adds {
				continue
			}
			l.Key = k
			found = append(found, l)
			if len(found) == maxCopies {
				return found
			}
			named[l.Address] = true
			unnamedKey = false
		}
	}
	return found
}

// LockedOutListener is the address of a refused listener that has a content, while the hold is on. It is empty for none.
func (s *Service) LockedOutListener() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	view := s.replica.Configs()
	if s.protection(view) == Unprotected {
		return ""
	}
	found := s.refused.withCopies(view, time.Now())
	if len(found) == 0 {
		return ""
	}
	return found[0].Address
}

// MindsCopies reports whether the hold is on or could begin, so that each key of a refused listener matters.
func (s *Service) MindsCopies() bool {
	view := s.replica.Configs()
	return view == nil || view.Hold.On() || mayBeginHold(view)
}
