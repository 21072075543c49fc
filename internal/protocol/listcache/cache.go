// Package listcache keeps what the façades render from a service, so that each view of a
// published state is rendered once. It starts no goroutine.
package listcache

import (
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// maxViews bounds the views that are kept of one service.
	maxViews = 16
	// shards keep writers out of each other's way.
	shards = 16
	// overhead is charged for each view, in bytes, on top of its own size.
	overhead = 256
	// sweepStep is how many entries each new service has checked for a state that is gone.
	sweepStep = 4
)

// Options make a Cache.
type Options struct {
	// Limit returns the bound in bytes. It is called at each miss, so it may follow the size of
	// the registry.
	Limit func() int64
	// Resized, unless nil, is told by how many bytes the cache grew or shrank.
	Resized func(delta int64)
}

// Cache maps a service and a view V to a rendered list L. It keeps only the newest state of each
// service. Over the limit it evicts random services, but never the one just rendered: the longest
// lists are the dearest to render again. It therefore holds up to twice the limit and one list: once the
// views of a service exceed the limit, no further one is kept.
// Safe for concurrent use.
type Cache[V comparable, L any] struct {
	opts   Options
	seed   maphash.Seed
	shards [shards]shard[V, L]
	bytes  atomic.Int64
}

type shard[V comparable, L any] struct {
	mu      sync.RWMutex
	entries map[registry.ServiceKey]*entry[V, L]
	bytes   int64
}

// entry holds the views of one published state.
type entry[V comparable, L any] struct {
	key       registry.ServiceKey
	revision  uint64
	service   weak.Pointer[registry.Service] // so that instances that have left can be collected
	size      int64                          // of the views; guarded by rendering
	views     atomic.Pointer[[]rendered[V, L]]
	rendering sync.Mutex
	bytes     int64 // guarded by the shard's lock
}

type rendered[V comparable, L any] struct {
	view V
	list L
}

// New makes an empty cache.
func New[V comparable, L any](opts Options) *Cache[V, L] {
	if opts.Resized == nil {
		opts.Resized = func(int64) {}
	}
	c := &Cache[V, L]{opts: opts, seed: maphash.MakeSeed()}
	for i := range c.shards {
		c.shards[i].entries = make(map[registry.ServiceKey]*entry[V, L])
	}
	return c
}

// Get returns the list of exactly this state of a service, if it is cached. It does not allocate.
func (c *Cache[V, L]) Get(s *registry.Service, view V) (list L, found bool) {
	sh := c.shardOf(s.Key)
	sh.mu.RLock()
	e := sh.entries[s.Key]
	sh.mu.RUnlock()
	if e == nil || e.service.Value() != s {
		return list, false
	}
	return e.find(view)
}

// Fill returns the cached list, or else calls render and caches its result, which takes size bytes.
// It blocks while another caller renders the same state, so render must not use the cache.
// The view is retained: it must not point into a request.
func (c *Cache[V, L]) Fill(s *registry.Service, view V, render func() (list L, size int)) L {
	e := c.entryOf(s)
	e.rendering.Lock()
	defer e.rendering.Unlock()
	if list, found := e.find(view); found {
		return list
	}
	list, size := render()
	bytes, limit := int64(size+overhead), c.opts.Limit()
	if views := e.all(); len(views) < maxViews && e.size <= limit {
		views = append(slices.Clip(views), rendered[V, L]{view, list})
		e.views.Store(&views)
		e.size += bytes
		c.charge(e, bytes, limit)
	}
	return list
}

func (c *Cache[V, L]) shardOf(key registry.ServiceKey) *shard[V, L] {
	return &c.shards[maphash.String(c.seed, key.Grouped)%shards]
}

// entryOf finds or makes the entry of a state. A slow reader's older state gets one that is not kept.
func (c *Cache[V, L]) entryOf(s *registry.Service) *entry[V, L] {
	sh := c.shardOf(s.Key)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	switch kept := sh.entries[s.Key]; {
	case kept == nil:
		c.sweep(sh)
	case kept.service.Value() == s:
		return kept
	case kept.revision > s.Revision:
		return &entry[V, L]{key: s.Key}
	default:
		c.evict(sh, kept)
	}
	e := &entry[V, L]{key: s.Key, revision: s.Revision, service: weak.Make(s)}
	sh.entries[s.Key] = e
	return e
}

// sweep evicts those of a few random entries whose state has been collected. Otherwise the lists of deleted
// services would stay until they fill the cache. It needs the shard's lock.
func (c *Cache[V, L]) sweep(sh *shard[V, L]) {
	left := sweepStep
	for _, e := range sh.entries {
		if e.service.Value() == nil {
			c.evict(sh, e)
		}
		if left--; left == 0 {
			return
		}
	}
}

// charge adds bytes to an entry, if it is still kept, and makes room for them.
func (c *Cache[V, L]) charge(e *entry[V, L], bytes, limit int64) {
	sh := c.shardOf(e.key)
	sh.mu.Lock()
	if sh.entries[e.key] == e {
		e.bytes += bytes
		sh.bytes += bytes
		c.bytes.Add(bytes)
		c.opts.Resized(bytes)
		c.trim(sh, e, limit/shards)
	}
	sh.mu.Unlock()
	for i := 0; i < shards && c.bytes.Load() > 2*limit; i++ {
		other := &c.shards[i]
		other.mu.Lock()
		c.trim(other, e, limit/shards)
		other.mu.Unlock()
	}
}

// trim evicts entries other than spared until a shard is within limit. It needs the shard's lock.
func (c *Cache[V, L]) trim(sh *shard[V, L], spared *entry[V, L], limit int64) {
	for _, other := range sh.entries {
		if sh.bytes <= limit {
			return
		}
		if other != spared {
			c.evict(sh, other)
		}
	}
}

// evict needs the shard's lock.
func (c *Cache[V, L]) evict(sh *shard[V, L], e *entry[V, L]) {
	delete(sh.entries, e.key)
	c.bytes.Add(-e.bytes)
	sh.bytes -= e.bytes
	c.opts.Resized(-e.bytes)
}

func (e *entry[V, L]) all() []rendered[V, L] {
	if views := e.views.Load(); views != nil {
		return *views
	}
	return nil
}

func (e *entry[V, L]) find(view V) (list L, found bool) {
	for _, r := range e.all() {
		if r.view == view {
			return r.list, true
		}
	}
	return list, false
}
