// Package ring keeps the newest events of all services for those who come back, and merges
// what one watcher is to be told.
package ring

import (
	"sort"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// Ring keeps the newest events of all services, whole entries of the log, for those who
// come back. It is bounded by number and, roughly, by bytes. It is safe for concurrent
// use; methods wait for one another alone.
type Ring struct {
	maxEvents int
	maxBytes  int64

	// mu guards all below. It is held inside Apply, so only for a moment.
	mu     sync.Mutex
	events []Event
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
	r.fresh = r.base + uint64(len(r.events))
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
		r.events = append(r.events, k)
		r.last = e.Index
	}
	n := 0
	for n < len(r.events) && (len(r.events)-n > r.maxEvents || r.bytes > r.maxBytes || n > 0 && r.events[n].Index == r.events[n-1].Index) {
		r.bytes -= r.events[n].bytes
		r.floor = max(r.floor, r.events[n].Index)
		n++
	}
	r.drop(n)
}

// drop forgets the first n events. The array moves up when append needs room.
func (r *Ring) drop(n int) {
	for i := range n {
		delete(r.places, r.events[i].Index)
	}
	clear(r.events[:n])
	r.events = r.events[n:]
	r.base += uint64(n)
}

// Reset forgets everything: the state jumped to an index.
func (r *Ring) Reset(applied uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.drop(len(r.events))
	r.events, r.bytes = nil, 0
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
	rest := r.events[number-r.base:]
	n := min(chunk, len(rest))
	for n > 0 && n < len(rest) && rest[n].Index == rest[n-1].Index {
		n++
	}
	return append([]Event(nil), rest[:n]...), number + uint64(n), r.resets, missed
}

// After lists the events of watched services with a higher index, and the index up to
// which that is complete; false when the ring does not reach back so far.
func (r *Ring) After(w notify.Watch) (events []Event, upTo uint64, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if w.After < r.floor {
		return nil, 0, false
	}
	first := sort.Search(len(r.events), func(i int) bool { return r.events[i].Index > w.After })
	for _, k := range r.events[first:] {
		if w.Matches(k.Service) {
			events = append(events, k)
		}
	}
	return events, max(r.last, w.After), true
}

// LastChangeIn is an index after which no instance of a namespace has changed.
func (r *Ring) LastChangeIn(namespace string) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := len(r.events) - 1; i >= 0 && r.events[i].Index > r.floor; i-- {
		if e := &r.events[i]; len(e.Changes) > 0 && e.Service.Namespace == namespace {
			return e.Index
		}
	}
	return r.floor
}

// Find is the event of a service at an index, unless that has left the ring.
func (r *Ring) Find(service registry.ServiceKey, index uint64) (e Event, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := sort.Search(len(r.events), func(i int) bool { return r.events[i].Index >= index })
	if i+largeEntry < len(r.events) && r.events[i+largeEntry].Index == index {
		i += r.placesIn(r.events[i:])[service]
	}
	for ; i < len(r.events) && r.events[i].Index == index; i++ {
		if r.events[i].Service == service {
			return r.events[i], true
		}
	}
	return e, false
}

// largeEntry is more events than one entry's registrations make. A standing drain changes thousands of services, and its wait looks up each.
const largeEntry = 256

// placesIn is the places of the entry with which some events begin. It needs mu.
func (r *Ring) placesIn(events []Event) map[registry.ServiceKey]int {
	index := events[0].Index
	if r.places[index] == nil {
		places := map[registry.ServiceKey]int{}
		for i := sort.Search(len(events), func(i int) bool { return events[i].Index > index }) - 1; i >= 0; i-- {
			places[events[i].Service] = i
		}
		r.places[index] = places
	}
	return r.places[index]
}

// Size is the number of events and about how many bytes they keep.
func (r *Ring) Size() (events int, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.events), r.bytes
}
