// Package ring keeps the newest events of all services for those who come back, and merges
// what one watcher is to be told.
package ring

import (
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Ring keeps the newest events of all services, whole entries of the log, for those who
// come back. It is bounded by number and, roughly, by bytes. It is safe for concurrent
// use; methods wait for one another alone.
type Ring struct {
	maxEvents int
	maxBytes  int64

	// mu guards all below. It is held inside Apply, so only for a moment.
	mu     sync.Mutex
	events queue
	base   uint64 // number of the first event in events; numbers never repeat
	bytes  int64
	// fresh is the number of the first event after the last Replace. Only Find sees earlier ones.
	fresh uint64
	// floor is the highest index of which events may be missing: who has seen it or more
	// can go on from the ring.
	floor uint64
	// last is the highest index of an event, or that of the last reset.
	last   uint64
	resets uint64
	// places has, by index, where each service stands in a large entry that Find was asked about.
	places map[uint64]map[registry.ServiceKey]int
}

// Event is one event in the ring.
type Event struct {
	notify.ServiceEvent
	At time.Time // when this node applied it
	// Skipped says that the service may have had other revisions between Previous and Index.
	Skipped bool
	bytes   int64
}

// New is an empty ring for so many events of about so many bytes.
func New(maxEvents int, maxBytes int64) *Ring {
	return &Ring{maxEvents: maxEvents, maxBytes: maxBytes, base: 1, places: map[uint64]map[registry.ServiceKey]int{}}
}

// Add appends the events of whole entries and drops old ones, whole entries too.
func (r *Ring) Add(at time.Time, events []notify.ServiceEvent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.add(at, events, false)
}

// Replace is a Reset after which Find still has the earlier events, and those of the difference to the new state.
func (r *Ring) Replace(at time.Time, applied uint64, difference []notify.ServiceEvent, skipped bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.add(at, difference, skipped)
	r.fresh = r.base + uint64(r.events.len())
	r.floor = applied
	r.last = applied
	r.resets++
}

// add needs mu.
func (r *Ring) add(at time.Time, events []notify.ServiceEvent, skipped bool) {
	var shared *notify.Borrowed // by the borrowers of one source; the instances count in the events of their own services
	for _, e := range events {
		k := Event{e, at, skipped, sizeOf(&e)}
		if e.Borrowed != nil && e.Borrowed != shared {
			const borrowed, change = 64, 24
			shared, k.bytes = e.Borrowed, k.bytes+borrowed+change*int64(len(e.Borrowed.Changes))
		}
		r.bytes += k.bytes
		r.events.push(k)
		r.last = e.Index
	}
	for r.events.len() > r.maxEvents || r.events.len() > 0 && r.bytes > r.maxBytes {
		r.dropOldestEntry()
	}
}

// dropOldestEntry forgets the first event, and all others of its entry.
func (r *Ring) dropOldestEntry() {
	index := r.events.at(0).Index
	for r.events.len() > 0 && r.events.at(0).Index == index {
		r.bytes -= r.events.at(0).bytes
		r.events.pop()
		r.base++
	}
	r.floor = max(r.floor, index)
	delete(r.places, index)
}

// Reset forgets everything: the state jumped to an index.
func (r *Ring) Reset(applied uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.base += uint64(r.events.len())
	r.events, r.bytes = queue{}, 0
	clear(r.places)
	r.floor, r.last = applied, applied
	r.resets++
}

// sizeOf is about what an event keeps from being freed.
func sizeOf(e *notify.ServiceEvent) int64 {
	const event, instance, pair = 160, 400, 40
	n := int64(event)
	for _, c := range e.Changes {
		// A standing drain makes a copy that shares all else with the registered instance. The state keeps that one, and then a later event.
		if c.Before != nil && c.Before.Registered() == c.After.Registered() && c.Before.Override() == c.After.Override() {
			n += instance
			continue
		}
		for _, in := range [...]*registry.Instance{c.Before, c.After} {
			if in == nil {
				continue
			}
			n += instance
			for _, p := range in.Metadata {
				n += pair + int64(len(p.Key)+len(p.Value))
			}
		}
	}
	return n
}

// From copies events from a number on, at least a few and then up to the end of their
// entry. missed tells that some before them are gone already.
func (r *Ring) From(number uint64) (events []Event, next uint64, resets uint64, missed bool) {
	const chunk = 64
	r.mu.Lock()
	defer r.mu.Unlock()
	if first := max(r.base, r.fresh); number < first {
		number = first
		missed = true
	}
	from := int(number - r.base)
	to := min(from+chunk, r.events.len())
	for to > from && to < r.events.len() && r.events.at(to).Index == r.events.at(to-1).Index {
		to++
	}
	events = slices.Grow(events, to-from)
	for i := from; i < to; i++ {
		events = append(events, *r.events.at(i))
	}
	return events, number + uint64(len(events)), r.resets, missed
}

// After lists the events of watched services with a higher index, and the index up to
// which that is complete; false when the ring does not reach back so far.
func (r *Ring) After(w notify.Watch) (events []Event, upTo uint64, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if w.After < r.floor {
		return nil, 0, false
	}
	for i := r.events.firstAfter(w.After); i < r.events.len(); i++ {
		if k := r.events.at(i); w.Matches(k.Service) {
			events = append(events, *k)
		}
	}
	return events, max(r.last, w.After), true
}

// LastChangeIn is an index after which no instance of a namespace has changed.
func (r *Ring) LastChangeIn(namespace string) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := r.events.len() - 1; i >= 0 && r.events.at(i).Index > r.floor; i-- {
		if e := r.events.at(i); len(e.Changes) > 0 && e.Service.Namespace == namespace {
			return e.Index
		}
	}
	return r.floor
}

// Find is the event of a service at an index, unless that has left the ring.
func (r *Ring) Find(service registry.ServiceKey, index uint64) (e Event, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	from := r.events.firstFrom(index)
	if from+largeEntry < r.events.len() && r.events.at(from+largeEntry).Index == index {
		from += r.placesFrom(from)[service]
	}
	for i := from; i < r.events.len() && r.events.at(i).Index == index; i++ {
		if k := r.events.at(i); k.Service == service {
			return *k, true
		}
	}
	return e, false
}

// largeEntry is more events than one entry's registrations make. A standing drain changes thousands of services, and its wait looks up each.
const largeEntry = 256

// placesFrom is the places of the entry that begins with the event at a position. It needs mu.
func (r *Ring) placesFrom(first int) map[registry.ServiceKey]int {
	index := r.events.at(first).Index
	if r.places[index] == nil {
		size := r.events.firstAfter(index) - first
		places := make(map[registry.ServiceKey]int, size)
		for i := size - 1; i >= 0; i-- {
			places[r.events.at(first+i).Service] = i
		}
		r.places[index] = places
	}
	return r.places[index]
}

// Size is the number of events and about how many bytes they keep.
func (r *Ring) Size() (events int, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.events.len(), r.bytes
}
