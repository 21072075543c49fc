// Package catchup keeps a node that was paused or cut off from handing out the lists that it
// held meanwhile. Clients of Nacos 1.x apply whichever list arrives last, so an old one would
// replace the newer one that they got from another node.
package catchup

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/system/pause"
)

const (
	// shortestPause and longestSilence, of the leader, are when a node may have missed writes.
	shortestPause  = time.Second
	longestSilence = 2 * time.Second
	// MaxHold is for how long after a pause reads wait. Then stale reads are served, as without a
	// majority. SDKs give up on a call after 3 s.
	MaxHold = 2 * time.Second

	tick = 100 * time.Millisecond
	poll = 5 * time.Millisecond
	// giveUpAfter bounds one attempt to catch up.
	giveUpAfter = 10 * time.Second
)

// Node is the node whose state is read.
type Node interface {
	// Lag is how old its state may be.
	Lag() time.Duration
	// ReadIndex is an index that covers every acknowledged write.
	ReadIndex(ctx context.Context) (uint64, error)
	WaitApplied(ctx context.Context, index uint64) error
}

// Gate knows whether a node has caught up since it last missed writes. It is safe for concurrent use.
type Gate struct {
	node   Node
	pauses pause.Detector
	// silent is when the leader was last found silent, and caughtUp when the last successful
	// catch-up began.
	silent, caughtUp atomic.Pointer[time.Time]
}

// New makes an open gate.
func New(node Node) *Gate {
	g := &Gate{node: node, pauses: pause.Detector{Shortest: shortestPause}}
	g.silent.Store(new(time.Time))
	g.caughtUp.Store(new(time.Time))
	return g
}

// Current reports whether the node has caught up since its last pause or loss of the leader.
func (g *Gate) Current() bool {
	caughtUp := *g.caughtUp.Load()
	return !g.pauses.Resumed(time.Now()).After(caughtUp) && !g.silent.Load().After(caughtUp)
}

// Resumed is when the process went on after its last pause, the zero time if it had none.
func (g *Gate) Resumed() time.Time { return g.pauses.Resumed(time.Now()) }

// Silent is when the node was last without word from a leader for over 2 s, the zero time if it never was.
func (g *Gate) Silent() time.Time { return *g.silent.Load() }

// Await holds a read back right after a pause until the node has caught up, for MaxHold at most.
func (g *Gate) Await(ctx context.Context) {
	for {
		now := time.Now()
		resumed := g.pauses.Resumed(now)
		if !resumed.After(*g.caughtUp.Load()) || now.Sub(resumed) >= MaxHold || !clock.Sleep(ctx, poll) {
			return
		}
	}
}

// Run watches the node and catches up until ctx ends, and returns its error. Catching up has its own goroutine, so that
// the wait for a distant leader is not taken for a pause.
func (g *Gate) Run(ctx context.Context) error {
	behind := make(chan struct{}, 1)
	var catching sync.WaitGroup
	defer catching.Wait()
	defer close(behind)
	catching.Go(func() {
		for range behind {
			g.catchUp(ctx)
		}
	})
	for {
		g.pauses.Tick(time.Now(), tick)
		if g.node.Lag() > longestSilence {
			g.silent.Store(new(time.Now()))
		}
		if !g.Current() && len(behind) == 0 {
			behind <- struct{}{}
		}
		if !clock.Sleep(ctx, tick) {
			return ctx.Err()
		}
	}
}

// catchUp blocks until the node has applied what was acknowledged before the call, or has found no leader.
func (g *Gate) catchUp(ctx context.Context) {
	if g.Current() {
		return
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, giveUpAfter)
	defer cancel()
	index, err := g.node.ReadIndex(ctx)
	if err != nil {
		return
	}
	err = g.node.WaitApplied(ctx, index)
	if err == nil {
		g.caughtUp.Store(&began)
	}
}
