package fsm

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/fsm/measure"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// EventListener is told of every visible change, in log order and without a gap, inside
// Apply: its methods run under the state's lock, so they must not block nor call the FSM.
type EventListener interface {
	// EventsApplied reports the events of whole entries, in ascending order of indexes. The
	// slice is the listener's to keep. at is now, by this node's clock.
	EventsApplied(at time.Time, events []notify.ServiceEvent)
	// EventsReset reports that all state was replaced by that of a later index.
	EventsReset(applied uint64)
	// EventsReplaced is called instead of EventsReset if the new state is a later one of the same cluster. The difference
	// has one event for each changed list. skipped says that an event may stand for several changes.
	EventsReplaced(at time.Time, applied uint64, difference []notify.ServiceEvent, skipped bool)
}

// ListenEvents adds a listener of events. Events cost Apply a little for each visible
// change, and nothing without a listener.
func (f *FSM) ListenEvents(l EventListener) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.events = append(f.events, l)
}

// registration is one observer; its address tells two apart.
type registration struct{ registry.LeaseObserver }

// ObserveLeases tells an observer of a LeaseGranted for each lease there is and then of
// every change, in log order, without a gap. It blocks Apply for the former. The
// observer is called under the state's lock: it must not block nor call the FSM. After
// stop returns it is not called again; stop must not be called by an observer.
func (f *FSM) ObserveLeases(o registry.LeaseObserver) (stop func()) {
	r := &registration{o}
	f.mu.Lock()
	f.state.EachLease(o.LeaseGranted)
	f.observers = append(f.observers, r)
	f.mu.Unlock()
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		for i := range f.observers {
			if f.observers[i] == r {
				f.observers = append(f.observers[:i:i], f.observers[i+1:]...)
				return
			}
		}
	}
}

// ObserveSessions adds an observer of sessions; it is told of what happens from now on.
// After stop returns it is not called again; stop must not be called by an observer.
func (f *FSM) ObserveSessions(o registry.SessionObserver) (stop func()) {
	r := &sessionRegistration{o}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sessionObservers = append(f.sessionObservers, r)
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.sessionObservers = slices.DeleteFunc(f.sessionObservers, func(other *sessionRegistration) bool { return other == r })
	}
}

// sessionRegistration is one observer; its address tells two apart.
type sessionRegistration struct{ registry.SessionObserver }

// told passes on what Apply tells, under the state's lock, to those who observe.
type told struct{ *FSM }

func (f told) LeaseGranted(l registry.Lease) {
	for _, o := range f.observers {
		o.LeaseGranted(l)
	}
}

func (f told) LeaseFlipped(ref registry.LeaseRef, healthy bool) {
	for _, o := range f.observers {
		o.LeaseFlipped(ref, healthy)
	}
}

func (f told) LeaseReleased(ref registry.LeaseRef) {
	for _, o := range f.observers {
		o.LeaseReleased(ref)
	}
}

func (f told) SessionClosed(id string) {
	for _, o := range f.sessionObservers {
		o.SessionClosed(id)
	}
}

func (f told) SessionLost(id string, key registry.InstanceKey) {
	for _, o := range f.sessionObservers {
		o.SessionLost(id, key)
	}
}

func (f told) SessionDisplaced(id string, key registry.InstanceKey) {
	for _, o := range f.sessionObservers {
		o.SessionDisplaced(id, key)
	}
}

func (f told) ServiceChanged(key registry.ServiceKey, index uint64, leeway notify.Leeway) {
	f.feed.Changed(key, index, leeway)
}

func (f told) InstanceFailed(key registry.InstanceKey, registered, now int64) {
	f.failures.Add(outbox.Failure{Key: key, Registered: registered, At: now})
}

func (f told) DigestChecked(c command.DigestCheck) { f.check(c) }

func (f told) WantsEvents() bool { return len(f.events) > 0 }

func (f told) EventsApplied(list []notify.ServiceEvent) {
	at := measure.Now()
	for i, l := range f.events {
		events := list
		if i > 0 {
			events = slices.Clone(events)
		}
		l.EventsApplied(at, events)
	}
}
