// Package parsecache keeps the parsed forms of configurations, within a bound in bytes. It starts no goroutines.
package parsecache

import (
	"runtime"
	"strings"
	"sync"
	"weak"

	"github.com/rollcall-io/rollcall/internal/config"
)

// overhead is the memory of an entry without its key and value, in bytes.
const overhead = 320

// Cache has one form of one version for each key. An entry leaves once its version has been collected, so a form may
// point into the content without counting it. Beyond the bound, random entries leave: clients poll their keys in
// turn, so the least recently used would be the next one needed. It is safe for concurrent use.
type Cache struct {
	maxBytes int

	mu      sync.RWMutex
	entries map[config.Key]entry
	bytes   int
}

type entry struct {
	of      weak.Pointer[config.Version]
	form    any
	bytes   int
	cleanup runtime.Cleanup
}

// New makes an empty cache.
func New(maxBytes int) *Cache { return &Cache{maxBytes: maxBytes, entries: map[config.Key]entry{}} }

// Get returns what Put was given for exactly this version. The form is shared, and nil if it is not cached.
func (c *Cache) Get(key config.Key, v *config.Version) (form any, bytes int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if e := c.entries[key]; e.of.Value() == v {
		return e.form, e.bytes
	}
	return nil, 0
}

// Put replaces the form of a key. A form that is larger than the whole cache is not kept.
func (c *Cache) Put(key config.Key, v *config.Version, form any, bytes int) {
	// The texts may be parts of a large request.
	key = config.Key{Namespace: strings.Clone(key.Namespace), Group: strings.Clone(key.Group), DataID: strings.Clone(key.DataID)}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.evict(key)
	if charge(key, bytes) > c.maxBytes {
		return
	}
	c.bytes += charge(key, bytes)
	for other := range c.entries {
		if c.bytes <= c.maxBytes {
			break
		}
		c.evict(other)
	}
	c.entries[key] = entry{weak.Make(v), form, bytes, runtime.AddCleanup(v, c.evictCollected, key)}
}

func charge(key config.Key, bytes int) int {
	return overhead + len(key.Namespace) + len(key.Group) + len(key.DataID) + bytes
}

func (c *Cache) evictCollected(key config.Key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries[key].of.Value() == nil {
		c.evict(key)
	}
}

// evict needs mu.
func (c *Cache) evict(key config.Key) {
	if e, found := c.entries[key]; found {
		e.cleanup.Stop() // or a version would gain one each time it is parsed again
		c.bytes -= charge(key, e.bytes)
		delete(c.entries, key)
	}
}
