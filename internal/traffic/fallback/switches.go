package fallback

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// BorrowingEnded is the cause of an outage that began when a service lost its borrowed list.
const BorrowingEnded = "borrowing_ended"

// Timeline reads the events of a node's state, the newest first.
type Timeline interface {
	Events(timeline.Query) []*timeline.Event
}

// Switches are those that the timeline still has, by service and the oldest first. Only views use them, never Apply.
type Switches map[registry.ServiceKey][]*timeline.Event

// SwitchesSince takes a time in milliseconds since 1970.
func SwitchesSince(t Timeline, since int64) Switches {
	all := Switches{}
	for _, e := range slices.Backward(t.Events(timeline.Query{Kind: timeline.ServiceEdited, Since: since})) {
		if e.IsSwitch() {
			all[e.Service] = append(all[e.Service], e)
		}
	}
	return all
}

// Former has the services that have stopped borrowing from one of some sorted ones, with the time at which they last did. Their rule may be gone.
func (s Switches) Former(sources []registry.ServiceKey) map[registry.ServiceKey]int64 {
	borrowers := map[registry.ServiceKey]int64{}
	for k, events := range s { // order-free: each sets its own key
		for _, e := range events {
			from, _ := e.Sources()
			scope, err := ParseScope(from)
			if _, found := slices.BinarySearchFunc(sources, scope.namesake(k), registry.ServiceKey.Compare); found && err == nil {
				borrowers[k] = e.Time
			}
		}
	}
	return borrowers
}

// Unserved cuts the times in which consumers had a borrowed list out of the outages of services' own instances.
// covered are the open outages of those that borrow now.
func (s Switches) Unserved(outages []*outbox.Outage, gaps []*outbox.Gap) (open, covered []*outbox.Outage, ended []*outbox.Gap) {
	if len(s) == 0 {
		return outages, nil, gaps
	}
	for _, gap := range gaps {
		ended = append(ended, s.parts(*gap)...)
	}
	for _, o := range outages {
		if s[o.Service] == nil || o.Cause == outbox.Dismissed {
			open = append(open, o)
			continue
		}
		parts := s.parts(outbox.Gap{Service: o.Service, Since: o.Since, Cause: o.Cause})
		if last := len(parts) - 1; last >= 0 && parts[last].Until == 0 {
			open, parts = append(open, &outbox.Outage{Service: o.Service, Since: parts[last].Since, Cause: parts[last].Cause}), parts[:last]
		} else {
			covered = append(covered, o)
		}
		ended = append(ended, parts...)
	}
	return open, covered, ended
}

// parts takes a gap whose Until is 0 while it lasts.
func (s Switches) parts(gap outbox.Gap) (parts []*outbox.Gap) {
	rest, unserved := gap, true
	for _, e := range s[gap.Service] {
		switch from, to := e.Sources(); {
		case e.Time < gap.Since, gap.Until != 0 && e.Time > gap.Until:
		case to == "":
			rest.Since, rest.Cause, unserved = e.Time, BorrowingEnded, e.Time != gap.Until
		default:
			if unserved && from == "" && e.Time > rest.Since {
				parts = append(parts, &outbox.Gap{Service: gap.Service, Since: rest.Since, Until: e.Time, Cause: rest.Cause})
			}
			unserved = false
		}
	}
	if unserved {
		parts = append(parts, &rest)
	}
	return parts
}
