package airegistry

import (
	"hash/maphash"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/config"
)

// catalog has the ids of a namespace's MCP servers, as they were at one moment. It is safe for concurrent use.
type catalog struct {
	mu     sync.Mutex
	moment config.Moment
	// ids go by the hash of the name, since an imported name may be as long as a content. Each list ascends.
	ids map[uint64][]string
	// names has that hash by id.
	names map[string]uint64
}

// find returns the lowest id of a name, or "".
func (c *catalog) find(name string) (id string, at config.Moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ids := c.ids[nameHash(name)]; len(ids) > 0 {
		id = ids[0]
	}
	return id, c.moment
}

// advance takes the names of the ids that have changed, unless another request has brought the catalog further.
func (c *catalog) advance(to config.Moment, names map[string]uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.moment.Before(to) {
		return
	}
	c.moment = to
	for id, name := range names {
		c.set(id, name)
	}
}

// set needs mu once the catalog is shared. The name 0 removes the id.
func (c *catalog) set(id string, name uint64) {
	if old, found := c.names[id]; found {
		delete(c.names, id)
		c.ids[old] = slices.DeleteFunc(c.ids[old], func(other string) bool { return other == id })
		if len(c.ids[old]) == 0 {
			delete(c.ids, old)
		}
	}
	if name != 0 {
		at, _ := slices.BinarySearch(c.ids[name], id)
		c.ids[name], c.names[id] = slices.Insert(c.ids[name], at, id), name
	}
}

var nameSeed = maphash.MakeSeed()

func nameHash(name string) uint64 { return maphash.String(nameSeed, name) | 1 }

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
	known := s.registry.catalogs.get(s.namespace)
	if known == nil {
		known = &catalog{}
	}
	id, moment := known.find(name)
	x, err = named(id)
	if x != nil || err != nil {
		return x, err
	}
	known, err = s.updateCatalog(known, moment)
	if err != nil {
		return nil, err
	}
	id, _ = known.find(name)
	return named(id)
}

// updateCatalog reads only the indexes that have changed, so a new name costs the same among any number of others.
func (s snapshot) updateCatalog(c *catalog, since config.Moment) (*catalog, error) {
	keys, known := s.view.ChangedSince(since, s.namespace, servers.index.group)
	if !known {
		return s.renewCatalog()
	}
	names := map[string]uint64{}
	for _, key := range keys {
		id := strings.TrimSuffix(key.DataID, servers.index.suffix)
		x, err := s.index(servers, id)
		if err != nil {
			return nil, err
		}
		names[id] = 0
		if x != nil {
			names[id] = nameHash(x.name)
		}
	}
	c.advance(s.view.Moment(), names)
	return c, nil
}

func (s snapshot) renewCatalog() (*catalog, error) {
	fresh := &catalog{moment: s.view.Moment(), ids: map[uint64][]string{}, names: map[string]uint64{}}
	err := s.eachIndex(servers, func(x *index) { fresh.set(x.id, nameHash(x.name)) })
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
