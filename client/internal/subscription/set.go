// Package subscription keeps the lists of followed services up to date: by asking, by the
// servers' watch streams and by hints of others, and tells listeners what changed.
package subscription

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

// Servers are who is asked. The calls block, as nacosapi.API says.
type Servers interface {
	List(ctx context.Context, q nacosapi.ListQuery) (l snapshot.List, index uint64, err error)
	Watch(ctx context.Context, name naming.ServiceName, index uint64) (nacosapi.Stream, error)
}

// Push is where servers without a watch may push to: port 0 when they may not.
type Push interface{ Address() (ip string, port int) }

// Cache keeps lists for a start without servers.
type Cache interface {
	Load(k snapshot.ListKey) (snapshot.List, bool)
	Save(k snapshot.ListKey, l snapshot.List) error
}

// Options are what a Set needs. Push, Cache and Pinned may be nil, all else is needed.
type Options struct {
	Servers        Servers
	Push           Push
	Cache          Cache
	Pinned         func(snapshot.ListKey) (snapshot.List, bool) // lists in place of the servers'
	MaxStreams     int                                          // none when negative
	PollInterval   time.Duration                                // 0 for what lists ask for
	AttemptTimeout time.Duration                                // for a stream to open
	ProtectEmpty   bool
	Logger         *slog.Logger
	Spawn          func(func())         // starts a goroutine that the client waits for
	Followed       func(more float64)   // counts subscriptions
	Updated        func(outcome string) // counts lists: changed, same, older, protected
	Hint           func(source string)  // counts hints
}

// Set are the subscriptions of a client. Those of all clusters can be looked up without a
// lock. It is safe for concurrent use.
type Set struct {
	ctx     context.Context
	opts    Options
	streams *streams

	mu     sync.Mutex
	all    map[snapshot.ListKey]*Subscription
	lookup atomic.Pointer[map[naming.ServiceName]*Subscription]
	closed bool // nobody may join
	ended  bool // nothing may start
}

// New makes an empty Set, whose subscriptions end with ctx.
func New(ctx context.Context, o Options) *Set {
	set := &Set{ctx: ctx, opts: o, streams: newStreams(o.MaxStreams), all: map[snapshot.ListKey]*Subscription{}}
	set.lookup.Store(&map[naming.ServiceName]*Subscription{})
	return set
}

// Snapshot is what is known of a service that is followed with all its clusters; nil when
// nobody does. The name has its group. It blocks on nothing and allocates nothing.
func (set *Set) Snapshot(name naming.ServiceName) *snapshot.Snapshot {
	s := (*set.lookup.Load())[name]
	if s == nil {
		return nil
	}
	return s.current.Load()
}

// Names are the services that are followed, sorted, each once whatever the clusters.
func (set *Set) Names() []naming.ServiceName {
	set.mu.Lock()
	defer set.mu.Unlock()
	names := make([]naming.ServiceName, 0, len(set.all))
	for k := range set.all {
		names = append(names, k.Name)
	}
	slices.SortFunc(names, func(a, b naming.ServiceName) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Name, b.Name))
	})
	return slices.Compact(names)
}

// Join finds or starts a subscription and counts one more who uses it; each has to Leave.
// It does not block. The error is ErrClosed.
func (set *Set) Join(key snapshot.ListKey) (*Subscription, error) {
	set.mu.Lock()
	defer set.mu.Unlock()
	if set.ended || set.closed {
		return nil, naming.ErrClosed
	}
	s := set.all[key]
	if s == nil {
		s = newSubscription(set, key)
		set.all[key] = s
		set.publish()
		set.opts.Followed(1)
		set.opts.Spawn(s.run)
		set.opts.Spawn(s.listen)
	}
	s.users++
	return s, nil
}

// Leave counts one user less, and ends the subscription with the last.
func (s *Subscription) Leave() {
	set := s.set
	set.mu.Lock()
	defer set.mu.Unlock()
	if s.users--; s.users > 0 || set.all[s.key] != s {
		return
	}
	delete(set.all, s.key)
	set.publish()
	set.opts.Followed(-1)
	s.cancel()
}

// publish makes the map that is read without the lock anew; the mutex is held.
func (set *Set) publish() {
	m := map[naming.ServiceName]*Subscription{}
	for k, s := range set.all {
		if k.Clusters == "" {
			m[k.Name] = s
		}
	}
	set.lookup.Store(&m)
}

// Close lets nobody join any more.
func (set *Set) Close() {
	set.mu.Lock()
	defer set.mu.Unlock()
	set.closed = true
}

// End lets no goroutine start any more: the client is about to wait for those there are.
func (set *Set) End() {
	set.mu.Lock()
	defer set.mu.Unlock()
	set.ended = true
}

// Hint is told of a service, whatever the clusters: that its list has this stamp.
func (set *Set) Hint(name naming.ServiceName, stamp int64, source string) {
	for _, s := range set.named(func(k snapshot.ListKey) bool { return k.Name == name }) {
		s.Hint(0, stamp, source)
	}
}

// Repin has all subscriptions look again which list counts in place of the servers'.
func (set *Set) Repin() {
	for _, s := range set.named(func(snapshot.ListKey) bool { return true }) {
		s.pin(s.pinnedList())
	}
}

func (set *Set) named(is func(snapshot.ListKey) bool) []*Subscription {
	set.mu.Lock()
	defer set.mu.Unlock()
	var found []*Subscription
	for k, s := range set.all {
		if is(k) {
			found = append(found, s)
		}
	}
	return found
}

// Spawn starts a goroutine that the client waits for; false after End.
func (set *Set) Spawn(f func()) bool {
	set.mu.Lock()
	defer set.mu.Unlock()
	if !set.ended {
		set.opts.Spawn(f)
	}
	return !set.ended
}
