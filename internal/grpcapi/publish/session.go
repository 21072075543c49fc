package publish

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// session is what one connection wants to publish.
type session struct {
	m    *Manager
	info registry.SessionInfo
	// ctx ends with the connection.
	ctx    context.Context
	cancel context.CancelFunc
	// expectedBack is set when the cluster has the connection ended. The session may have lost
	// only one claim, and the others must stay while the client reconnects.
	expectedBack atomic.Bool
	// sequence is the number of the last publish, took how long the last command lasted. Only the
	// reconciler uses them.
	sequence uint64
	took     time.Duration

	// mu guards all below. No other lock is taken under it but the state's and the pool's.
	mu      sync.Mutex
	wants   map[registry.ServiceKey]*want
	queue   []*want
	running bool
	ended   bool
	// unsure tells that a command may or may not have taken effect since the last that did.
	unsure  bool
	warned  bool
	lowDisk lowDisk
	// expected counts the answers since the last command that no call has made up for. gathered, if
	// set, is closed when that reaches 0.
	expected int
	gathered chan struct{}
	// backlog is the sum of those of the wants, and memory holds it.
	backlog int64
	memory  inflight.Hold

	// refillAfter is the earliest time of its next refill, in nanoseconds since 1970. It needs mu.
	refillAfter int64
}

// want is the set that a client wants in one service.
type want struct {
	key     registry.ServiceKey
	specs   []registry.Spec
	version uint64 // of specs
	batch   bool   // specs came as a batch
	since   int64  // when their addresses last changed, in nanoseconds since 1970
	// withdrawn are the addresses that deregistrations named and no commit has carried yet.
	withdrawn []registry.Address
	carried   int // how many of them are in flight
	// withdrawal is the last call that took an address away, until it is settled.
	withdrawal *withdrawal
	repeat     bool // specs equal the settled version before them, so they may need no command
	// refill is the last version that publishAgain has made, for which no client has called.
	refill uint64
	// settled is the version up to which the outcome is known, committed what was published
	// with the last success, nil when nothing was.
	settled   uint64
	committed []registry.Spec
	queued    bool
	lowDisk   bool   // the last attempt was refused for that
	flight    uint64 // the version that is being published, 0 for none
	waiters   []waiter
	backlog   int64 // the size of specs until they are settled
}

// maxWithdrawn bounds want.withdrawn, which grows only while nothing commits.
const maxWithdrawn = 64

// waiter is a call that waits for the outcome of a version or of a later one.
type waiter struct {
	version uint64
	outcome chan<- error // holds one
}

// setDesired makes a change's specs the set that the client wants. The channel tells the outcome; it is nil
// for the withdrawal of nothing. If the reconciler was idle, the caller must start it.
func (s *session) setDesired(change Change) (_ <-chan error, wasIdle bool, _ error) {
	key, specs := change.Service, change.Specs
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return nil, false, registry.ErrSessionClosed
	}
	w, size := s.wants[key], sizeOf(specs)
	s.memory.MoveTo(change.Client)
	if err := s.reserve(w, size); err != nil {
		return nil, false, err
	}
	defer s.trim()
	if w == nil {
		if len(specs)+len(change.Withdrawn) == 0 {
			return nil, false, nil
		}
		if limit := registry.MaxSessionServices; len(specs) > 0 && len(s.wants) >= limit || len(s.wants) >= 2*limit {
			return nil, false, registry.Invalid("serviceName", key.String(), "the connection publishes in too many services")
		}
		w = &want{key: key}
		if s.wants == nil {
			s.wants = make(map[registry.ServiceKey]*want)
		}
		s.wants[key] = w
	}
	same := w.version > 0 && equal(w.specs, specs) && len(change.Withdrawn) == 0
	s.noteWithdrawal(w, &change)
	if !same || w.settled == w.version {
		s.warnOfReplacement(w, specs)
		w.noteAddresses(specs)
		w.specs, w.batch, w.repeat = specs, change.Batch, same
		w.version++
		s.setBacklog(w, size)
	}
	outcome := make(chan error, 1)
	w.waiters = append(w.waiters, waiter{w.version, outcome})
	if w.flight != w.version {
		s.enqueue(w)
	}
	s.arrived()
	return outcome, s.wake(), nil
}

// wake reports whether the reconciler was idle, in which case the caller must start it. It needs mu.
func (s *session) wake() (wasIdle bool) {
	if s.running {
		return false
	}
	s.running = true
	s.m.reconcilers.Add(1)
	return true
}

// warnOfReplacement logs, once for a connection, that one instance replaces another. Applications
// that expect both to stay are a common mistake (alibaba/nacos #9261). It needs mu.
func (s *session) warnOfReplacement(w *want, specs []registry.Spec) {
	if s.warned || len(w.specs) != 1 || len(specs) != 1 || w.specs[0].Address == specs[0].Address {
		return
	}
	s.warned = true
	s.m.opts.Logger.Warn("a second registration on one connection replaces the first; use a batch to keep both",
		"connection", s.info.ID, "old", w.specs[0].In(w.key), "new", specs[0].In(w.key))
}

func equal(a, b []registry.Spec) bool {
	return slices.EqualFunc(a, b, registry.Spec.Equal)
}

// shows tells whether this node's state has the set just as it was published last.
func (s *session) shows(w *want) bool {
	record, found := s.m.opts.State.Session(s.info.ID)
	if !found {
		return len(w.specs) == 0
	}
	if len(record.Publication(w.key)) != len(w.specs) {
		return false
	}
	service := s.m.opts.State.Service(w.key)
	if service == nil {
		return len(w.specs) == 0
	}
	for _, spec := range w.specs {
		in := service.Instance(spec.Address).Registered()
		if in == nil || in.Session != s.info.ID {
			return false
		}
		spec.Weight = registry.ClampWeight(spec.Weight)
		if !in.Spec.Equal(spec) {
			return false
		}
	}
	return true
}

// enqueue needs mu.
func (s *session) enqueue(w *want) {
	if !w.queued {
		w.queued = true
		s.queue = append(s.queue, w)
	}
}

// end stops the session: calls that wait fail, and what is in flight is awaited by the
// reconciler. It tells whether there is anything of it in the registry, or may be, once
// the reconciler has ended; idle is false while that runs.
func (s *session) end() (idle bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	s.cancel()
	for _, w := range s.wants {
		s.answer(w, w.version, registry.ErrSessionClosed)
		s.setBacklog(w, 0)
	}
	s.wants, s.queue = nil, nil
	return !s.running
}

// answer tells those who wait for a version up to v. It needs mu.
func (s *session) answer(w *want, v uint64, err error) {
	kept := w.waiters[:0]
	for _, one := range w.waiters {
		if one.version <= v {
			one.outcome <- err
			s.expected++
		} else {
			kept = append(kept, one)
		}
	}
	w.waiters = kept
	if len(kept) == 0 {
		w.waiters = nil
	}
}

// present tells whether the registry has something of the session, or may have.
func (s *session) present() bool {
	s.mu.Lock()
	unsure := s.unsure
	s.mu.Unlock()
	_, found := s.m.opts.State.Session(s.info.ID)
	return unsure || found
}

// publishes tells whether the session has a set in the registry, or waits for one to commit.
func (s *session) publishes() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.wants {
		if len(w.committed) > 0 || len(w.specs) > 0 {
			return true
		}
	}
	return s.unsure
}

// forget drops an instance that somebody else withdrew, unless the client asked for
// something since.
func (s *session) forget(key registry.InstanceKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.wants[key.Service]
	if w == nil {
		return
	}
	refilling := w.settled != w.version && w.refill == w.version && len(w.waiters) == 0
	if w.settled != w.version && !refilling {
		return
	}
	// The event may be older than a publish that brought the instance back.
	record, found := s.m.opts.State.Session(s.info.ID)
	if found && !refilling && slices.Contains(record.Publication(key.Service), key.Address()) {
		return
	}
	without := func(specs []registry.Spec) []registry.Spec {
		return slices.DeleteFunc(slices.Clone(specs), func(spec registry.Spec) bool { return spec.Address == key.Address() })
	}
	w.specs, w.committed = without(w.specs), without(w.committed)
	if refilling { // the reconciler runs, and the smaller set follows or replaces the refill
		w.version++
		w.refill = w.version
		if w.withdrawal == nil { // nobody has deregistered, so no drain may end
			w.withdrawal = &withdrawal{at: time.Now(), call: command.Call{Index: 1}}
		}
		return
	}
	if len(w.specs) == 0 {
		delete(s.wants, key.Service)
	}
}

// Permanent reports whether an error of Publish or Persist is final, so that trying again cannot help.
func Permanent(err error) bool {
	e, coded := errors.AsType[*registry.Error](err)
	if !coded {
		return errors.As(err, new(*inflight.TooLargeError))
	}
	return e.Code < registry.CodeNotLeader && e.Code != registry.CodeUnsupported && e.Code != registry.CodeSessionClosed
}

// unknown tells whether a command that failed may have taken effect.
func unknown(err error) bool {
	return errors.Is(err, registry.ErrUncertain) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}
