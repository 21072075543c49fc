package store

import (
	"errors"
	"sync"

	"github.com/hashicorp/raft"
)

// defaultCacheBytes is Options.CacheBytes when that is 0.
const defaultCacheBytes = 32 << 20

// cache keeps the newest entries of a log in memory. Unlike raft.LogCache it is bounded in bytes too.
type cache struct {
	raft.LogStore
	maxBytes int

	mu    sync.RWMutex
	slots []*raft.Log // by index modulo their number
	bytes int
}

func newCache(log raft.LogStore, entries, bytes int) (*cache, error) {
	if entries <= 0 || bytes < 0 {
		return nil, errors.New("its entries must be positive and its bytes not negative")
	}
	return &cache{LogStore: log, maxBytes: bytes, slots: make([]*raft.Log, entries)}, nil
}

func (c *cache) slot(index uint64) **raft.Log { return &c.slots[index%uint64(len(c.slots))] }

// GetLog is raft.LogStore.
func (c *cache) GetLog(index uint64, entry *raft.Log) error {
	c.mu.RLock()
	cached := *c.slot(index)
	c.mu.RUnlock()
	if cached == nil || cached.Index != index {
		return c.LogStore.GetLog(index, entry)
	}
	*entry = *cached
	return nil
}

// StoreLog is raft.LogStore.
func (c *cache) StoreLog(entry *raft.Log) error { return c.StoreLogs([]*raft.Log{entry}) }

// StoreLogs is raft.LogStore. Only entries that are on disk are cached.
func (c *cache) StoreLogs(entries []*raft.Log) error {
	if err := c.LogStore.StoreLogs(entries); err != nil || len(entries) == 0 {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range entries {
		c.put(e.Index, e)
	}
	// The slot after the newest entry holds the oldest.
	for index := entries[len(entries)-1].Index + 1; c.bytes > c.maxBytes; index++ {
		c.put(index, nil)
	}
	return nil
}

func (c *cache) put(index uint64, entry *raft.Log) {
	slot := c.slot(index)
	if *slot != nil {
		c.bytes -= len((*slot).Data)
	}
	if *slot = entry; entry != nil {
		c.bytes += len(entry.Data)
	}
}

// DeleteRange is raft.LogStore. It empties the cache.
func (c *cache) DeleteRange(lo, hi uint64) error {
	c.mu.Lock()
	clear(c.slots)
	c.bytes = 0
	c.mu.Unlock()
	return c.LogStore.DeleteRange(lo, hi)
}
