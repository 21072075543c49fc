package grpcapi

import (
	"maps"
	"sync"
	"time"
)

// recent remembers to whom a node has done what it does only once in a period. It is safe for concurrent use.
type recent[K comparable] struct {
	mu sync.Mutex
	at map[K]time.Time
}

// add reports whether a key is new within the period. One that is not keeps its earlier time.
func (r *recent[K]) add(key K, now time.Time, period time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.at, func(_ K, at time.Time) bool { return now.Sub(at) >= period })
	if _, found := r.at[key]; found {
		return false
	}
	if r.at == nil {
		r.at = make(map[K]time.Time)
	}
	r.at[key] = now
	return true
}

// added is the time of a key, which may be older than the period, or the zero time.
func (r *recent[K]) added(key K) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.at[key]
}
