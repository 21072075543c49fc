// Package stamps dates the lists of the gRPC port, so that a client takes its first one wherever it comes from.
//
// SDKs ignore a list whose lastRefTime is below that of their own, which may be from Nacos or another cluster. So a
// list is sent with its change stamp or the floor, whichever is higher. The floor is just before the time of the last
// applied entry. Every later change is stamped above it, so a stale list never outranks a fresh one, whatever the
// clocks say. An empty entry raises the floor for a client that has connected since.
//
// The package starts no goroutine.
package stamps

import (
	"context"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// maxLead bounds the floor by this node's clock, or one leader that was years ahead would spoil every list.
	maxLead = time.Second
	// entryGap is the least time between two empty entries of a node.
	entryGap = 250 * time.Millisecond
	// entryTimeout bounds the attempt to commit one.
	entryTimeout = time.Second
)

// Log is the replicated log as this node sees it.
type Log interface {
	// LastTime is the highest time of an applied entry, in milliseconds. A read that follows sees that entry.
	LastTime() int64
	HasLeader() bool
	// Advance commits an entry without effect, and blocks until this node has applied it or ctx ends.
	Advance(ctx context.Context) error
}

// Floor is the least stamp of a node's lists. It is safe for concurrent use.
type Floor struct {
	log    Log
	wakeCh chan struct{} // holds one

	mu       sync.Mutex
	wanted   time.Time     // the latest arrival that has asked for an entry
	advanced time.Time     // when the last entry that succeeded was proposed
	round    chan struct{} // closed and replaced whenever Run has dealt with wanted
}

// NewFloor needs Run.
func NewFloor(log Log) *Floor {
	return &Floor{log: log, wakeCh: make(chan struct{}, 1), round: make(chan struct{})}
}

func (f *Floor) value() int64 {
	return min(f.log.LastTime()-1, time.Now().Add(maxLead).UnixMilli())
}

// passed reports whether an entry from after a moment is applied. Comparing clocks only saves an entry: this
// node's own counts whatever time the leader gave it.
func (f *Floor) passed(moment time.Time) bool {
	if f.value() > moment.UnixMilli() {
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return !f.advanced.Before(moment)
}

// request has Run raise the floor above a moment.
func (f *Floor) request(moment time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if moment.After(f.wanted) {
		f.wanted = moment
	}
	select {
	case f.wakeCh <- struct{}{}:
	default:
	}
}

// await blocks until a moment is passed, the node has no leader, or ctx ends.
func (f *Floor) await(ctx context.Context, moment time.Time) {
	for {
		f.mu.Lock()
		round := f.round
		f.mu.Unlock()
		if f.passed(moment) || !f.log.HasLeader() {
			return
		}
		select {
		case <-round:
		case <-ctx.Done():
			return
		}
	}
}

// Run writes the entries that clients need until ctx ends, and returns its error.
func (f *Floor) Run(ctx context.Context) error {
	for {
		select {
		case <-f.wakeCh:
		case <-ctx.Done():
			return ctx.Err()
		}
		for f.needsEntry() {
			f.advance(ctx)
			f.endRound()
			if !clock.Sleep(ctx, entryGap) {
				return ctx.Err()
			}
		}
		f.endRound()
	}
}

func (f *Floor) needsEntry() bool {
	f.mu.Lock()
	wanted := f.wanted
	f.mu.Unlock()
	return !f.passed(wanted)
}

// advance makes one attempt. After a failure the entry is still needed, and writing it twice does no harm.
func (f *Floor) advance(ctx context.Context) {
	if !f.log.HasLeader() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, entryTimeout)
	defer cancel()
	began := time.Now()
	if err := f.log.Advance(ctx); err != nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.advanced = began
}

func (f *Floor) endRound() {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.round)
	f.round = make(chan struct{})
}
