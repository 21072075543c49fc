package timeline

import (
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// Query selects events. A field with its zero value selects all.
type Query struct {
	Namespace string
	// Grouped is a service's `group@@name`.
	Grouped string
	Cluster string
	IP      string
	Port    uint16
	Kind    Kind
	// Since is the earliest time, in milliseconds since 1970.
	Since int64
	// After and Before are exclusive bounds of Event.Seq: to follow new events, and to page back.
	After  uint64
	Before uint64
	// Limit keeps the newest so many.
	Limit int
	// MayRead leaves out the services that it refuses. It is called without any lock held.
	MayRead func(registry.ServiceKey) bool
}

// Matches tells whether an event fits every field but Limit and MayRead.
func (q *Query) Matches(e *Event) bool {
	return e.Seq > q.After && (q.Before == 0 || e.Seq < q.Before) && e.Time >= q.Since &&
		fits(q.Kind, e.Kind) && fits(q.Namespace, e.Service.Namespace) && fits(q.Grouped, e.Service.Grouped) &&
		fits(q.Cluster, e.Cluster) && (q.IP == "" || ipaddr.Same(q.IP, e.IP)) && fits(q.Port, e.Port)
}

func fits[T comparable](want, have T) bool {
	var zero T
	return want == zero || want == have
}

// Filter returns the events that the whole query selects, in the order in which they come.
func (q *Query) Filter(events []*Event) []*Event {
	var kept []*Event
	for _, e := range events {
		if q.Matches(e) && (q.MayRead == nil || q.MayRead(e.Service)) {
			if kept = append(kept, e); len(kept) == q.Limit {
				break
			}
		}
	}
	return kept
}
