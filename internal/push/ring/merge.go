package ring

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Merge makes at most one event of each service out of events in log order, in the order
// of their last indexes. An instance is in it once, from its first value before to its
// last one after; one that came and went is not. since is when the oldest was applied.
func Merge(events []Event) (merged []notify.ServiceEvent, since time.Time) {
	bySvc := make(map[registry.ServiceKey]*merging, 1)
	var order []*merging
	for i := range events {
		e := &events[i]
		if since.IsZero() || e.At.Before(since) {
			since = e.At
		}
		m := bySvc[e.Service]
		if m == nil {
			m = &merging{event: notify.ServiceEvent{Service: e.Service}, places: make(map[registry.Address]int, len(e.Changes))}
			bySvc[e.Service] = m
			order = append(order, m)
		}
		m.add(&e.ServiceEvent)
	}
	for _, m := range order {
		if m.finish() {
			merged = append(merged, m.event)
		}
	}
	slices.SortStableFunc(merged, func(a, b notify.ServiceEvent) int {
		switch {
		case a.Index < b.Index:
			return -1
		case a.Index > b.Index:
			return 1
		}
		return 0
	})
	return merged, since
}

// merging is one service's event in the making.
type merging struct {
	event  notify.ServiceEvent
	places map[registry.Address]int
}

func (m *merging) add(e *notify.ServiceEvent) {
	m.event.Index = e.Index
	m.event.Edited = m.event.Edited || e.Edited
	m.event.Deleted, m.event.Borrowed = e.Deleted, e.Borrowed
	for _, c := range e.Changes {
		at := addressOf(c)
		if i, known := m.places[at]; known {
			m.event.Changes[i].After, m.event.Changes[i].Reason = c.After, c.Reason
			continue
		}
		m.places[at] = len(m.event.Changes)
		m.event.Changes = append(m.event.Changes, c)
	}
}

func addressOf(c notify.InstanceEvent) registry.Address {
	if c.After != nil {
		return c.After.Address
	}
	return c.Before.Address
}

// finish drops what came to nothing; false when nothing is left to tell.
func (m *merging) finish() bool {
	m.event.Changes = slices.DeleteFunc(m.event.Changes, func(c notify.InstanceEvent) bool {
		return c.Before == nil && c.After == nil
	})
	return len(m.event.Changes) > 0 || m.event.Edited
}
