package push

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// maxHistory bounds the changes in a History.
const maxHistory = 512

// EventsReplaced is EventsReset for a later state of the same cluster. Streams and links start afresh, but a History goes on
// across the difference, which has one event for a changed list, in ascending order of indexes. skipped says that an
// event may stand for several changes. It is called inside Apply.
func (w *Watches) EventsReplaced(at time.Time, applied uint64, difference []notify.ServiceEvent, skipped bool) {
	w.ring.Replace(at, applied, difference, skipped)
	w.kick()
}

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
		h.Changes = append(h.Changes, consumers.Change{ServiceEvent: e.ServiceEvent, At: e.At, Skipped: e.Skipped})
		index = e.Previous
	}
	return h
}

// ChangesIn is the events after an index that changed a namespace's own instances, and the index up to which they were looked for.
// complete is false if the ring does not reach back so far.
func (w *Watches) ChangesIn(namespace string, after uint64) (events []notify.ServiceEvent, upTo uint64, complete bool) {
	all, upTo, complete := w.ring.After(notify.Watch{Namespace: namespace, Group: registry.AnyGroup, Prefix: true, After: after})
	for _, e := range all {
		if len(e.Changes) > 0 {
			events = append(events, e.ServiceEvent)
		}
	}
	return events, upTo, complete
}

// LastChangeIn is an index after which no instance of a namespace has changed.
func (w *Watches) LastChangeIn(namespace string) uint64 { return w.ring.LastChangeIn(namespace) }
