package push

import (
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/registry"
)

// maxHistory bounds the changes in a History.
const maxHistory = 512

// History is a service as its consumers get it, which may be nil, with those of its last changes that the ring still has.
func (w *Watches) History(s *registry.Service) *consumers.History {
	h := &consumers.History{Service: s.Served()}
	if h.Service != s {
		h.Hidden = s.Instances()
	}
	for index := consumers.ListOf(s).Revision; index != 0 && len(h.Changes) < maxHistory; {
		e, found := w.ring.Find(s.Key, index)
		if !found {
			break
		}
		if e.Borrowed != nil {
			e.Changes = e.Borrowed.Changes
		}
		h.Changes, index = append(h.Changes, consumers.Change{ServiceEvent: e.ServiceEvent, At: e.At}), e.Previous
	}
	return h
}
