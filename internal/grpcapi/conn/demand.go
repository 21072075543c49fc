package conn

import (
	"maps"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// demand indexes the views, so that no question about some services takes a walk of all connections.
// No other lock is taken under its own.
type demand struct {
	mu sync.Mutex
	// services has the first of each service's views. They are linked, since a map for each service would take more memory.
	services map[registry.ServiceKey]*view
	// filtered counts the views that ask for clusters.
	filtered map[consumers.Subject]int
}

func (d *demand) add(v *view) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.services == nil {
		d.services = map[registry.ServiceKey]*view{}
		d.filtered = map[consumers.Subject]int{}
	}
	v.next = d.services[v.sub.key]
	if v.next != nil {
		v.next.previous = v
	}
	d.services[v.sub.key] = v
	d.countFilter(v, 1)
}

// remove takes a view that was added, once.
func (d *demand) remove(v *view) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if v.next != nil {
		v.next.previous = v.previous
	}
	switch {
	case v.previous != nil:
		v.previous.next = v.next
	case v.next != nil:
		d.services[v.sub.key] = v.next
	default:
		delete(d.services, v.sub.key)
	}
	v.previous, v.next = nil, nil
	d.countFilter(v, -1)
}

// countFilter needs mu.
func (d *demand) countFilter(v *view, n int) {
	if v.clusters == "" {
		return
	}
	subject := consumers.Subject{Service: v.sub.key, Clusters: v.clusters}
	d.filtered[subject] += n
	if d.filtered[subject] == 0 {
		delete(d.filtered, subject)
	}
}

// appendViews adds those of a service, in no order.
func (d *demand) appendViews(views []*view, key registry.ServiceKey) []*view {
	d.mu.Lock()
	defer d.mu.Unlock()
	for v := d.services[key]; v != nil; v = v.next {
		views = append(views, v)
	}
	return views
}

// Subjects lists what at least one connection subscribes to, in no order. Each of those services is there without clusters too.
func (r Roster) Subjects() []consumers.Subject {
	d := &r.Table.demand
	d.mu.Lock()
	defer d.mu.Unlock()
	subjects := make([]consumers.Subject, 0, len(d.services)+len(d.filtered))
	for key := range d.services {
		subjects = append(subjects, consumers.Subject{Service: key})
	}
	return slices.AppendSeq(subjects, maps.Keys(d.filtered))
}
