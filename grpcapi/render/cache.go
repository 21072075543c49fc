// Package render keeps rendered instance lists of the gRPC port, so that a list is built
// once for all connections that get it. It starts no goroutine.
package render

import (
	"strings"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/listcache"
	"github.com/rollcall-io/rollcall/registry"
)

// Cache keeps lists by service and view. Safe for concurrent use.
type Cache struct {
	lists *listcache.Cache[message.View, []byte]
}

// New is an empty cache of so many bytes; see listcache.Cache.
func New(bytes int64) *Cache {
	return &Cache{listcache.New[message.View, []byte](listcache.Options{Limit: func() int64 { return bytes }})}
}

// List is the list of a service in a view, as AppendList of package message builds it. The
// bytes are shared: do not modify them.
func (c *Cache) List(s *registry.Service, v message.View) []byte {
	if list, found := c.lists.Get(s, v); found {
		return list
	}
	if !keepable(s, v) {
		return render(s, v)
	}
	v.Clusters = strings.Clone(v.Clusters) // it may be a part of a request
	return c.lists.Fill(s, v, func() ([]byte, int) {
		list := render(s, v)
		return list, cap(list)
	})
}

func render(s *registry.Service, v message.View) []byte {
	return message.AppendList(make([]byte, 0, 256+256*s.Len()), s, v)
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
