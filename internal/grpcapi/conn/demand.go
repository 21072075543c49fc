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
	// services counts the views of each connection, and filtered those that ask for clusters.
	services map[registry.ServiceKey]map[*Conn]int
	filtered map[consumers.Subject]int
}

// add needs the lock of the view's connection.
func (d *demand) add(v *view, n int) {
	key := v.sub.key
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.services == nil {
		d.services = map[registry.ServiceKey]map[*Conn]int{}
		d.filtered = map[consumers.Subject]int{}
	}
	conns := d.services[key]
	if conns == nil {
		conns = map[*Conn]int{}
		d.services[key] = conns
	}
	addCount(conns, v.conn, n)
	if len(conns) == 0 {
		delete(d.services, key)
	}
	if v.clusters != "" {
		addCount(d.filtered, consumers.Subject{Service: key, Clusters: v.clusters}, n)
	}
}

func addCount[K comparable](counts map[K]int, key K, n int) {
	counts[key] += n
	if counts[key] == 0 {
		delete(counts, key)
	}
}

// appendSubscribers adds the connections that subscribe to a service, in no order.
func (d *demand) appendSubscribers(conns []*Conn, key registry.ServiceKey) []*Conn {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.AppendSeq(conns, maps.Keys(d.services[key]))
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
