// Package render keeps rendered instance lists of the gRPC port, so that a list is built
// once for all connections that get it. It starts no goroutine.
package render

import (
	"hash/maphash"
	"strings"
	"sync"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/stamps"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/protocol/listcache"
	"github.com/rollcall-io/rollcall/internal/protocol/listsize"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// minDeflated is the size from which a list is worth compressing.
const minDeflated = 16 << 10

// selectionBytes is what choosing one host for a list allocates.
const selectionBytes = 80

// State is the applied state of this node.
type State interface {
	// Service is the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
}

// Options configure a Cache. All but Metrics are required.
type Options struct {
	// Bytes bounds the cache; see listcache.Cache.
	Bytes int64
	// MaxMessage bounds a message with a list that Within returns.
	MaxMessage int
	State      State
	Logger     hclog.Logger
	Metrics    prometheus.Registerer
}

// Cache keeps lists by service and view. Safe for concurrent use.
type Cache struct {
	lists      *listcache.Cache[form, list]
	maxMessage int
	refused    *refusals
	// misses let one caller at a time render a service, so that only one reserves for it.
	misses [256]sync.Mutex
	seed   maphash.Seed
}

// form is one way to render a service.
type form struct {
	message.View
	deflated int // how many of its bytes are compressed; 0 for the plain list
}

// list is a rendered list. Of one beyond MaxMessage only the size is kept.
type list struct {
	bytes []byte
	size  int
}

// New is an empty cache that refuses and reports lists that are too large.
func New(o Options) *Cache {
	c := &Cache{
		lists:      listcache.New[form, list](listcache.Options{Limit: func() int64 { return o.Bytes }}),
		maxMessage: o.MaxMessage,
		seed:       maphash.MakeSeed(),
	}
	c.refused = newRefusals(c, o)
	return c
}

// Within returns the list of a service in a view, for a client that accepts messages of so many bytes. The bytes are
// shared: do not modify them. The error is an Oversized.
func (c *Cache) Within(s *registry.Service, v message.View, accepted int) ([]byte, error) {
	return c.within(s, v, accepted, new(room))
}

func (c *Cache) within(s *registry.Service, v message.View, accepted int, r *room) ([]byte, error) {
	l, err := c.get(s, v, false, r)
	if err != nil {
		return nil, err
	}
	return c.check(s, v, l, accepted)
}

// pushed renders a subscriber's list, whose view is always worth keeping. With deflate set, it also compresses a large
// list if there is room for that.
func (c *Cache) pushed(s *registry.Service, v message.View, accepted int, deflate bool, r *room) (plain, deflated []byte, err error) {
	l, err := c.get(s, v, true, r)
	if err == nil {
		plain, err = c.check(s, v, l, accepted)
	}
	if !deflate || len(plain) < minDeflated {
		return plain, nil, err
	}
	start := stamps.Shared(plain)
	compressed := form{v, len(start)}
	if l, found := c.lists.Get(s, compressed); found {
		return plain, l.bytes, nil
	}
	defer c.lockMisses(s).Unlock()
	l, found := c.lists.Get(s, compressed)
	if !found {
		if !r.offer(cap(plain) + len(plain)) { // a usual list deflates to below a third, in a buffer that doubles
			return plain, nil, nil
		}
		l = c.fill(s, compressed, func() list { return list{bytes: payload.Deflate(start)} })
	}
	return plain, l.bytes, nil
}

func (c *Cache) check(s *registry.Service, v message.View, l list, accepted int) ([]byte, error) {
	if size, limit := l.size+envelope(s.Key), min(accepted, c.maxMessage); size > limit {
		tooLarge := Oversized{Service: s.Key, Size: size, Limit: limit}
		c.refused.add(tooLarge, v)
		return nil, tooLarge
	}
	return l.bytes, nil
}

// envelope is the most that a push or a response adds to a list. An escape takes up to six bytes.
func envelope(key registry.ServiceKey) int { return 256 + 6*(len(key.Namespace)+len(key.Grouped)) }

// get fails only if the room does.
func (c *Cache) get(s *registry.Service, v message.View, keep bool, r *room) (list, error) {
	if l, found := c.lists.Get(s, form{View: v}); found {
		return l, nil
	}
	defer c.lockMisses(s).Unlock()
	if l, found := c.lists.Get(s, form{View: v}); found {
		return l, nil
	}
	size, hosts := estimate(s, v)
	size = min(size+size/32, c.maxMessage)
	if err := r.cover(size + hosts*selectionBytes); err != nil {
		return list{}, err
	}
	if !keep && !keepable(s, v) {
		return c.render(s, v, size), nil
	}
	return c.fill(s, form{View: v}, func() list { return c.render(s, v, size) }), nil
}

func (c *Cache) lockMisses(s *registry.Service) *sync.Mutex {
	mu := &c.misses[maphash.Comparable(c.seed, s.Key)%uint64(len(c.misses))]
	mu.Lock()
	return mu
}

// estimate is about the size of a list, and the number of its hosts.
func estimate(s *registry.Service, v message.View) (size, hosts int) {
	var q registry.Query
	for name := range strings.SplitSeq(v.Clusters, ",") {
		if name = strings.TrimSpace(name); name != "" {
			q.Clusters = append(q.Clusters, name)
		}
	}
	size = listsize.Service(nil) + len(s.Key.Grouped) + len(v.Clusters)
	for _, in := range s.Instances() {
		if in.Enabled && (in.Healthy || !v.HealthyOnly) && q.Wants(in) {
			size, hosts = size+listsize.Instance(s.Key, in), hosts+1
		}
	}
	return size, hosts
}

func (c *Cache) render(s *registry.Service, v message.View, room int) list {
	bytes, size := message.AppendListWithin(make([]byte, 0, room), s, v, c.maxMessage)
	return list{bytes, size}
}

func (c *Cache) fill(s *registry.Service, f form, render func() list) list {
	f.Clusters = strings.Clone(f.Clusters) // it may be a part of a request
	return c.lists.Fill(s, f, func() (list, int) {
		l := render()
		return l, cap(l.bytes)
	})
}

// keepable tells whether a view may be kept. What a client can vary freely is kept only as
// long as it names clusters of the service.
func keepable(s *registry.Service, v message.View) bool {
	if v.Clusters == "" {
		return true
	}
	for name := range strings.SplitSeq(v.Clusters, ",") {
		if _, known := s.Cluster(name); !known {
			return false
		}
	}
	return true
}
