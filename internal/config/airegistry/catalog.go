package airegistry

import (
	"hash/maphash"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// catalog has the ids of a namespace's MCP servers, as they were at one moment. It is immutable.
type catalog struct {
	moment configservice.Moment
	// ids go by the hash of the name, since an imported name may be as long as a content.
	ids map[uint64]string
}

var nameSeed = maphash.MakeSeed()

func nameHash(name string) uint64 { return maphash.String(nameSeed, name) }

// catalogs has a catalog by namespace. It is safe for concurrent use.
type catalogs struct {
	mu sync.Mutex
	of map[string]*catalog
}

// sweepStep is how many namespaces each new catalog has checked for servers.
const sweepStep = 4

func (c *catalogs) get(namespace string) *catalog {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.of[namespace]
}

// put returns, for a new namespace, a few random others to check. Nobody asks for one that is no longer used, so nothing
// else would drop its catalog.
func (c *catalogs) put(namespace string, fresh *catalog) (others []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.of == nil {
		c.of = map[string]*catalog{}
	}
	if c.of[namespace] == nil {
		for other := range c.of {
			if others = append(others, other); len(others) == sweepStep {
				break
			}
		}
	}
	c.of[strings.Clone(namespace)] = fresh
	return others
}

func (c *catalogs) drop(namespace string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.of, namespace)
}

func (s snapshot) hasServers(namespace string) bool {
	for range s.view.InGroup(namespace, servers.index.group) {
		return true
	}
	return false
}

// serverNamed is nil if there is none. A known id is only a hint, so the catalog need not follow each write.
// If an import has brought a second server of a name that was released here, all nodes go on with the one from here.
func (s snapshot) serverNamed(name string) (*index, error) {
	named := func(id string) (*index, error) {
		x, err := s.index(servers, id)
		if x == nil || x.name != name {
			return nil, err
		}
		return x, nil
	}
	x, err := named(s.derivedID(name, 0))
	if x != nil || err != nil {
		return x, err
	}
	if known := s.registry.catalogs.get(s.namespace); known != nil {
		x, err = named(known.ids[nameHash(name)])
		if x != nil || err != nil || known.moment == s.view.Moment() {
			return x, err
		}
	}
	fresh, err := s.renewCatalog()
	if err != nil {
		return nil, err
	}
	return named(fresh.ids[nameHash(name)])
}

func (s snapshot) renewCatalog() (*catalog, error) {
	fresh := &catalog{s.view.Moment(), map[uint64]string{}}
	err := s.eachIndex(servers, func(x *index) {
		if hash := nameHash(x.name); fresh.ids[hash] == "" {
			fresh.ids[hash] = x.id
		}
	})
	if err != nil {
		return nil, err
	}
	if len(fresh.ids) == 0 {
		s.registry.catalogs.drop(s.namespace)
		return fresh, nil
	}
	for _, other := range s.registry.catalogs.put(s.namespace, fresh) {
		if !s.hasServers(other) {
			s.registry.catalogs.drop(other)
		}
	}
	return fresh, nil
}
