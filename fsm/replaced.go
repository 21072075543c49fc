package fsm

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/fsm/measure"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// maxDifference bounds the services and instances in a difference, so that it leaves room for the earlier events.
// The history of a service that does not fit begins anew.
const maxDifference = 32_768

// replacement is what listeners are told when a restore or a snapshot replaces the state.
type replacement struct {
	index uint64
	// continues says that the new state is a later one of the same cluster. The rest is set only then.
	continues bool
	// skipped says that log entries lie between the two, whose lists other nodes may have handed out.
	skipped    bool
	difference []notify.ServiceEvent
}

func replacementOf(before, next *state.State) replacement {
	r := replacement{index: next.Index}
	if before.Index == 0 || next.Index < before.Index || next.Globals.ClusterID != before.Globals.ClusterID {
		return r
	}
	r.continues = true
	r.skipped = next.LogIndex() != before.LogIndex()
	r.difference = listChanges(before, next)
	return r
}

func (r replacement) tell(l EventListener) {
	if r.continues {
		l.EventsReplaced(measure.Now(), r.index, r.difference, r.skipped)
		return
	}
	l.EventsReset(r.index)
}

// listChanges has one event for each service with a new revision, in the order of those.
func listChanges(before, next *state.State) (events []notify.ServiceEvent) {
	room := maxDifference
	for _, namespace := range next.Reg.Namespaces() {
		for _, s := range next.Reg.Services(namespace) {
			if s.Revision <= before.Index || room == 0 {
				continue
			}
			e := listChange(before.Reg.Service(s.Key), s)
			if size := 1 + len(e.Changes); size <= room {
				room -= size
				events = append(events, e)
			}
		}
	}
	slices.SortStableFunc(events, func(a, b notify.ServiceEvent) int { return cmp.Compare(a.Index, b.Index) })
	return events
}

// listChange compares the lists that consumers get, whether own or borrowed. before may be nil.
func listChange(before, next *registry.Service) notify.ServiceEvent {
	e := notify.ServiceEvent{Service: next.Key, Index: next.Revision}
	if before != nil {
		e.Previous = before.Revision
	}
	diff := registry.Diff(before.Served(), next.Served())
	for _, in := range diff.Removed {
		e.Changes = append(e.Changes, notify.InstanceEvent{Before: in})
	}
	for _, m := range diff.Modified {
		e.Changes = append(e.Changes, notify.InstanceEvent{Before: m.Before, After: m.After})
	}
	for _, in := range diff.Added {
		e.Changes = append(e.Changes, notify.InstanceEvent{After: in})
	}
	return e
}
