// Package pastindex finds a read index for a moment in the past. A write that had been acknowledged by then was in the
// logs of a majority, so the longest log that any majority had at that moment covers it. Members compare ages, never clocks.
package pastindex

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// step is the least time between two samples. An entry that is stored within it after a moment may count as older.
	step = 5 * time.Millisecond
	// kept samples cover at least 80 s. A History holds up to twice as many.
	kept = 1 << 14
)

// sample is the end of the log just before an append.
type sample struct {
	at   time.Duration // since History.began
	last uint64
}

// History remembers how far this node's log went. It ignores installed snapshots, since no entry is committed by one.
// The zero value knows nothing. It is safe for concurrent use.
type History struct {
	mu      sync.Mutex
	began   time.Time
	last    uint64
	samples []sample
}

// Watch begins the history of a log that ends at last, and returns the store through which Raft must append.
func (h *History) Watch(log raft.LogStore, last uint64) raft.LogStore {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.began = time.Now()
	h.last = last
	return watchedLog{log, h}
}

func (h *History) appending(first, last uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Since(h.began)
	if len(h.samples) == 2*kept {
		h.samples = slices.Delete(h.samples, 0, kept)
	}
	if n := len(h.samples); n == 0 || now-h.samples[n-1].at >= step {
		h.samples = append(h.samples, sample{now, min(h.last, first-1)}) // what is overwritten was never committed
	}
	h.last = last
}

// Before covers each committed entry that the log held a while ago. It is 0 if the node did not run then, or had no log.
func (h *History) Before(age time.Duration) uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	then := time.Since(h.began) - age
	if then < 0 {
		return 0
	}
	i, _ := slices.BinarySearchFunc(h.samples, then, func(s sample, at time.Duration) int {
		return cmp.Or(cmp.Compare(s.at, at), -1) // an append at that very time may have come first
	})
	if i == len(h.samples) {
		return h.last
	}
	return h.samples[i].last
}

type watchedLog struct {
	raft.LogStore
	history *History
}

func (l watchedLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

func (l watchedLog) StoreLogs(entries []*raft.Log) error {
	if n := len(entries); n > 0 {
		l.history.appending(entries[0].Index, entries[n-1].Index)
	}
	return l.LogStore.StoreLogs(entries)
}
