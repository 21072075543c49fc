// Package schedule says when the subscribers of a service are to be told of it: once for
// many changes that come close together, soon after the first, and never out of an older
// state than the one of the moment.
//
// Per service there is one mark "changed" and a time before which it does not go out.
// Whoever delivers has the mark taken off first and looks afterwards whether the service
// moved on meanwhile, so that no change is lost to one that was being delivered.
//
// Schedule.Run starts the goroutine that waits for what is due and those that deliver; all
// end with its context.
package schedule

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// heldBack is how often a node that has not caught up looks whether it has.
const heldBack = 100 * time.Millisecond

// Options configure a Schedule. All but Window are required.
type Options struct {
	// Service is the present value of a service, nil when there is none.
	Service func(registry.ServiceKey) *registry.Service
	// Current tells whether this node has caught up with the cluster: while it is false
	// nothing is delivered.
	Current func() bool
	// Deliver tells the subscribers of a topic what its service is now, nil for one that is
	// gone, and whether anybody was told. since is when the oldest change that was not
	// delivered was applied. It is called by several goroutines, for one topic by one at a
	// time, with no lock held.
	Deliver func(t *Topic, service *registry.Service, since time.Time) (told bool)
	// MinMerge and MaxMerge bound the time between two deliveries of a service: the former
	// after a quiet time, from where it doubles up to the latter while changes go on.
	MinMerge, MaxMerge time.Duration
	// Window, unless nil, is the least time from a delivery of a service to the next, as far as
	// MaxMerge allows. It is called after Deliver, in the same way.
	Window func(t *Topic, service *registry.Service) time.Duration
	// Senders is the number of goroutines that deliver.
	Senders int
}

// Topic is a service that somebody wants to hear of. It is in the queue, or being
// delivered, or clean. The Schedule's lock guards all but the key.
type Topic struct {
	key   registry.ServiceKey
	users int
	pace  Pace

	dirty   bool      // changed since it was last read for delivering
	changes int       // so many times since something was delivered
	since   time.Time // when the oldest change that was not delivered was applied
	// leeway is the least of these changes. delivering is that of those being delivered, and the sender's alone.
	leeway, delivering notify.Leeway
	sending            bool
	due                time.Time
	at                 int // place in the queue
}

// Key is the service.
func (t *Topic) Key() registry.ServiceKey { return t.key }

// Leeway is the least of all changes that are being delivered. Only Deliver may call it.
func (t *Topic) Leeway() notify.Leeway { return t.delivering }

// Schedule keeps the topics of this node. Make one with New and run it with Run; all other
// methods are safe for concurrent use and never wait.
type Schedule struct {
	opts   Options
	work   chan *Topic
	wakeCh chan struct{} // holds one

	// mu guards all below. No other lock is taken under it.
	mu     sync.Mutex
	topics map[registry.ServiceKey]*Topic
	queue  dueQueue
}

// New makes a Schedule without topics.
func New(o Options) *Schedule {
	return &Schedule{opts: o, work: make(chan *Topic), wakeCh: make(chan struct{}, 1), topics: make(map[registry.ServiceKey]*Topic)}
}

// Join is the topic of a service for one more user, who Leaves it once.
func (s *Schedule) Join(k registry.ServiceKey) *Topic {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.topics[k]
	if t == nil {
		t = &Topic{key: k, at: notQueued, pace: Pace{Min: s.opts.MinMerge, Max: s.opts.MaxMerge}}
		s.topics[k] = t
	}
	t.users++
	return t
}

// Leave ends one use of a topic.
func (s *Schedule) Leave(t *Topic) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t.users--
	s.forget(t)
}

// forget drops a topic that nobody needs. It needs mu.
func (s *Schedule) forget(t *Topic) {
	if t.users == 0 && !t.sending && t.at == notQueued && s.topics[t.key] == t {
		delete(s.topics, t.key)
	}
}

// Changed takes a task of the change feed: the service's users are due.
func (s *Schedule) Changed(task notify.ChangeTask) {
	s.mu.Lock()
	defer s.mu.Unlock()
	since := task.Since
	if since.IsZero() {
		since = time.Now()
	}
	if task.Kind != notify.TaskResync {
		s.mark(s.topics[task.Key], since, task.Leeway)
		return
	}
	for _, t := range s.topics {
		s.mark(t, since, notify.NoLeeway)
	}
}

// Mark has a topic delivered although its service did not change.
func (s *Schedule) Mark(t *Topic, since time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mark(t, since, notify.NoLeeway)
}

// Resume has the topic of a service delivered to the users that a delivery left out. Unlike Mark it
// does not count as a change, which would lengthen the merge window of the others.
func (s *Schedule) Resume(k registry.ServiceKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t := s.topics[k]; t != nil {
		s.mark(t, time.Now(), notify.NoLeeway)
		t.changes--
	}
}

// mark notes that a service changed. It needs mu; t may be nil.
func (s *Schedule) mark(t *Topic, since time.Time, leeway notify.Leeway) {
	if t == nil {
		return
	}
	t.changes++
	if !t.dirty {
		t.dirty, t.since, t.leeway = true, since, leeway
	}
	t.leeway = min(t.leeway, leeway)
	if t.at == notQueued && !t.sending {
		s.enqueue(t, t.pace.Due(time.Now()))
	}
}

// Depth is how many services wait to be delivered.
func (s *Schedule) Depth() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queue)
}

// Run delivers what is due until ctx ends, waits for its goroutines and returns ctx's
// error.
func (s *Schedule) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.runQueue(ctx) })
	for range s.opts.Senders {
		group.Go(func() error { return s.runSender(ctx) })
	}
	return group.Wait()
}

// runQueue hands topics that are due to the senders.
func (s *Schedule) runQueue(ctx context.Context) error {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		t, wait := s.next(s.opts.Current())
		if t != nil {
			select {
			case s.work <- t:
			case <-ctx.Done():
				return ctx.Err()
			}
			continue
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-s.wakeCh:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *Schedule) runSender(ctx context.Context) error {
	for {
		select {
		case t := <-s.work:
			s.deliver(t)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// deliver tells the users of a topic the present state of its service. The mark goes
// first: a change after the read sets it again.
func (s *Schedule) deliver(t *Topic) {
	started := time.Now()
	s.mu.Lock()
	since, changes := t.since, t.changes
	t.dirty, t.changes, t.delivering = false, 0, t.leeway
	s.mu.Unlock()
	service := s.opts.Service(t.key).Served()
	if !s.opts.Deliver(t, service, since) {
		changes = 0
	}
	s.delivered(t, service, started, changes)
}

// delivered ends the delivery of a topic, of so many changes, and queues it again when the
// service moved on.
func (s *Schedule) delivered(t *Topic, was *registry.Service, started time.Time, changes int) {
	var least time.Duration
	if changes > 0 && s.opts.Window != nil {
		least = s.opts.Window(t, was)
	}
	moved := s.opts.Service(t.key).Served() != was
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	t.sending = false
	if changes > 0 {
		t.pace.Sent(started, changes)
		t.pace.least = min(least, t.pace.Max)
	}
	switch {
	case t.dirty:
		s.enqueue(t, t.pace.Due(now))
	case moved:
		s.mark(t, now, notify.NoLeeway)
	default:
		s.forget(t)
	}
}
