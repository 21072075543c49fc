package encode

import (
	"bytes"
	"strconv"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/protocol/listcache"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Cache keeps the rendered instance lists and checksums of published services. Safe for
// concurrent use.
type Cache struct {
	metrics Metrics
	lists   *listcache.Cache[cacheKey, *Shared]
	// long is held while a long list is reserved and rendered, so that of many requests for it only one reserves.
	long sync.Mutex
}

// Metrics count what a cache does: none of them may be nil.
type Metrics struct {
	Hits   prometheus.Counter // lists answered from rendered bytes
	Misses prometheus.Counter // lists that were rendered
	Bytes  prometheus.Gauge   // rendered lists held
}

// cacheKey names a view of a service, or the checksum that all its views share.
type cacheKey struct {
	view     View
	checksum bool
}

// NewCache makes a cache. limit returns its present bound in bytes; see listcache.Cache.
func NewCache(limit func() int64, m Metrics) *Cache {
	return &Cache{metrics: m, lists: listcache.New[cacheKey, *Shared](listcache.Options{
		Limit: limit, Resized: func(delta int64) { m.Bytes.Add(float64(delta)) },
	})}
}

// Rendered is the list of a service in a view.
func (c *Cache) Rendered(s *registry.Service, v View) *Shared {
	if list := c.cached(s, v); list != nil {
		return list
	}
	return c.render(s, v, ListSize(s))
}

// RenderedWithin returns the list of a service in a view. It fails if the list is long, is not cached, and the payer
// lacks the memory to render it.
func (c *Cache) RenderedWithin(s *registry.Service, v View, payer Payer) (*Shared, error) {
	if list := c.cached(s, v); list != nil {
		return list, nil
	}
	size := ListSize(s)
	if size > Short {
		c.long.Lock()
		defer c.long.Unlock()
		if list := c.cached(s, v); list != nil {
			return list, nil
		}
		if err := payer.ReserveNow(2 * size); err != nil { // the list is copied to a buffer of its real size
			return nil, err
		}
	}
	return c.render(s, v, size), nil
}

// Payer reserves memory for the time of a request.
type Payer interface{ ReserveNow(bytes int) error }

func (c *Cache) cached(s *registry.Service, v View) *Shared {
	list, found := c.lists.Get(s, cacheKey{view: v})
	if found {
		c.metrics.Hits.Inc()
	}
	return list
}

func (c *Cache) render(s *registry.Service, v View, size int) *Shared {
	c.metrics.Misses.Inc()
	checksum := c.Checksum(s)
	v.Clusters = strings.Clone(v.Clusters) // the request that it is a part of may be large
	return c.lists.Fill(s, cacheKey{view: v}, func() (*Shared, int) {
		body := AppendList(make([]byte, 0, size), s, v, checksum)
		if spare := cap(body) - len(body); spare > len(body)/8 {
			body = bytes.Clone(body)
		}
		return &Shared{Bytes: body, Length: []string{strconv.Itoa(len(body))}}, cap(body)
	})
}

// Checksum is the service's checksum, worked out once per published state.
func (c *Cache) Checksum(s *registry.Service) string {
	return string(c.lists.Fill(s, cacheKey{checksum: true}, func() (*Shared, int) {
		sum := []byte(Checksum(s))
		return &Shared{Bytes: sum}, len(sum)
	}).Bytes)
}
