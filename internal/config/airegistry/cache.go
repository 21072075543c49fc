package airegistry

import (
	"runtime"
	"strings"
	"sync"
	"weak"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// parsed is what was made of one revision of a key.
type parsed struct {
	of    weak.Pointer[config.Version]
	value any
}

// remember is what build makes of the content of a key, or the zero value if it has none. The result is shared. It is
// kept until another revision is read, or the state drops this one. All keys of one group must have the same build.
func remember[T any](s snapshot, key config.Key, build func(content string) T) (none T) {
	v := s.get(key)
	if v == nil {
		return none
	}
	of, cache := weak.Make(v), s.registry.parsed
	if known, found := cache.Load(key); found && known.(*parsed).of == of {
		return known.(*parsed).value.(T)
	}
	value := build(v.Content)
	key.Namespace, key.DataID = strings.Clone(key.Namespace), strings.Clone(key.DataID) // they may be parts of a request
	cache.Store(key, &parsed{of, value})
	runtime.AddCleanup(v, func(key config.Key) {
		if known, found := cache.Load(key); found && known.(*parsed).of == of {
			cache.CompareAndDelete(key, known)
		}
	}, key)
	return value
}

// catalog has the ids of a namespace's MCP servers by name, as they were at one moment. It is immutable.
type catalog struct {
	moment configservice.Moment
	ids    map[string]string
}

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
func (s snapshot) serverNamed(name string) *index {
	if x := s.index(servers, s.derivedID(name, 0)); x != nil && x.name == name {
		return x
	}
	if known := s.registry.catalogs.get(s.namespace); known != nil {
		if x := s.index(servers, known.ids[name]); x != nil && x.name == name {
			return x
		}
		if known.moment == s.view.Moment() {
			return nil
		}
	}
	fresh := &catalog{s.view.Moment(), map[string]string{}}
	for x := range s.indexes(servers) {
		if _, taken := fresh.ids[x.name]; !taken {
			fresh.ids[strings.Clone(x.name)] = x.id
		}
	}
	if len(fresh.ids) == 0 {
		s.registry.catalogs.drop(s.namespace)
		return nil
	}
	for _, other := range s.registry.catalogs.put(s.namespace, fresh) {
		if !s.hasServers(other) {
			s.registry.catalogs.drop(other)
		}
	}
	return s.index(servers, fresh.ids[name])
}
