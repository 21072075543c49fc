package push

import (
	"context"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/listsize"
	"github.com/rollcall-io/rollcall/internal/push/schedule"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// mergeRate turns the bytes that a change costs into its merge window, in bytes a second: from
// 2 MiB on, list size times subscribers, the window is half a second.
const mergeRate = 4 << 20

// StreamsOptions configure Streams. State and Current are as in Options and required; for
// the rest see DefaultStreamsOptions.
type StreamsOptions struct {
	State   State
	Current func() bool
	// MinMerge and MaxMerge are as in Options.
	MinMerge, MaxMerge time.Duration
	// Senders is the number of goroutines that call subscribers.
	Senders int
}

// DefaultStreamsOptions are those of a production node, without its collaborators: the
// rhythm of UDP pushes.
func DefaultStreamsOptions() StreamsOptions {
	o := DefaultOptions()
	return StreamsOptions{MinMerge: o.MinMerge, MaxMerge: o.MaxMerge, Senders: 2}
}

// Streams says when those who hold a connection are due to be told of a service, by the
// rules of UDP pushes; telling them is theirs. Run it with Run; all other methods are safe
// for concurrent use and never wait.
type Streams struct {
	schedule *schedule.Schedule
	current  func() bool

	// mu guards all below. The schedule's lock may be taken under it, and no other.
	mu     sync.Mutex
	topics map[registry.ServiceKey]*streamTopic
}

type dueFunc = func(since time.Time, leeway notify.Leeway)

// streamTopic is a service with those who want to be told.
type streamTopic struct {
	*schedule.Topic
	dues map[*dueFunc]struct{}
}

// NewStreams makes Streams without subscribers.
func NewStreams(o StreamsOptions) *Streams {
	s := &Streams{topics: make(map[registry.ServiceKey]*streamTopic)}
	// Those who hold a connection do not ask again: what changes while pushes are switched
	// off waits until they are on.
	s.current = func() bool { return o.Current() && o.State.Switches().PushEnabled }
	s.schedule = schedule.New(schedule.Options{
		Service: o.State.Service, Current: s.current, Deliver: s.deliver, Window: s.window,
		MinMerge: o.MinMerge, MaxMerge: o.MaxMerge, Senders: o.Senders,
	})
	return s
}

// Run calls who is due until ctx ends, and returns its error.
func (s *Streams) Run(ctx context.Context) error { return s.schedule.Run(ctx) }

// Current reports whether this node has caught up and pushes are switched on.
func (s *Streams) Current() bool { return s.current() }

// ServiceChanged takes a task of the change feed.
func (s *Streams) ServiceChanged(task notify.ChangeTask) { s.schedule.Changed(task) }

// Follow has due called whenever a service's subscribers are to be told of it, until cancel is called. since is the time of
// the oldest change since the call before, and leeway is the least of all those changes. due must not
// block, and reads the service's present value itself. It is called without a lock held, by one goroutine at a time, and may be
// called once more while cancel runs.
func (s *Streams) Follow(key registry.ServiceKey, due func(since time.Time, leeway notify.Leeway)) (cancel func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.topics[key]
	if t == nil {
		t = &streamTopic{s.schedule.Join(key), make(map[*dueFunc]struct{})}
		s.topics[key] = t
	}
	t.dues[&due] = struct{}{}
	return func() { s.cancel(t, &due) }
}

func (s *Streams) cancel(t *streamTopic, due *dueFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, there := t.dues[due]; !there {
		return
	}
	delete(t.dues, due)
	if len(t.dues) == 0 {
		delete(s.topics, t.Key())
		s.schedule.Leave(t.Topic)
	}
}

// Depth is how many services wait for their subscribers to be called.
func (s *Streams) Depth() int { return s.schedule.Depth() }

// window is how long changes are merged after a delivery, for what that delivery costs.
func (s *Streams) window(t *schedule.Topic, service *registry.Service) time.Duration {
	subscribers := 0
	s.mu.Lock()
	if st := s.topics[t.Key()]; st != nil {
		subscribers = len(st.dues)
	}
	s.mu.Unlock()
	return time.Duration(subscribers) * (time.Duration(listsize.Service(service)) * time.Second / mergeRate)
}

// deliver calls the subscribers of a service.
func (s *Streams) deliver(t *schedule.Topic, _ *registry.Service, since time.Time) (told bool) {
	var dues []*dueFunc
	s.mu.Lock()
	if st := s.topics[t.Key()]; st != nil {
		dues = make([]*dueFunc, 0, len(st.dues))
		for due := range st.dues {
			dues = append(dues, due)
		}
	}
	s.mu.Unlock()
	for _, due := range dues {
		(*due)(since, t.Leeway())
	}
	return len(dues) > 0
}
