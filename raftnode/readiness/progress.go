package readiness

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
)

// progress is what this node knows of the leader's and the other nodes' progress.
type progress struct {
	// caught tells that this node has once reached target while it was fit to serve; behind is the verdict of judge.
	caught, behind atomic.Bool

	mu      sync.Mutex
	target  uint64    // applied index of the leader at the first word from it
	index   uint64    // newest applied index that a leader told
	told    time.Time // when it was asked for that
	owed    uint64    // an earlier such index that is not applied here, else 0
	owedAt  time.Time
	current time.Time // newest such time whose index is applied here
	doubted time.Time // since when the others seem to go on without this node
	peers   map[string]peerState
}

// peerState is the last word of another node.
type peerState struct {
	answer *peerpb.ProgressResponse
	heard  time.Time
}

// word takes in what a node said.
func (p *progress) word(resp *peerpb.ProgressResponse, asked time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.peers == nil {
		p.peers = make(map[string]peerState)
	}
	p.peers[resp.Node] = peerState{answer: resp, heard: asked}
	if !resp.Leads {
		return
	}
	if p.target == 0 {
		p.target = resp.Applied
	}
	p.index, p.told = resp.Applied, asked
}

// look compares with what is applied here. Without a word from a leader nothing becomes
// more current, so that the lag of a node that is cut off grows.
func (p *progress) look(applied uint64, fit bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.target != 0 && applied >= p.target && fit {
		p.caught.Store(true)
	}
	// A busy follower may never have the newest index at the moment that it is told of it.
	if p.owed != 0 && applied >= p.owed {
		p.current, p.owed = later(p.current, p.owedAt), 0
	}
	switch {
	case p.index != 0 && applied >= p.index:
		p.current, p.owed = later(p.current, p.told), 0
	case p.owed == 0:
		p.owed, p.owedAt = p.index, p.told
	}
}

// reached reports whether applied is as far as a leader was at its first word.
func (p *progress) reached(applied uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.target != 0 && applied >= p.target
}

// startOver makes a removed node catch up anew if it is allowed back.
func (p *progress) startOver() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.caught.Store(false)
	p.behind.Store(false)
	p.target, p.doubted = 0, time.Time{}
}

// wasCurrent notes a time at which this node was current, from before its start.
func (p *progress) wasCurrent(at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.current = later(p.current, at)
}

// lead notes that this node leads: nothing is newer than what it has.
func (p *progress) lead(now time.Time) {
	p.mu.Lock()
	p.current = now
	p.caught.Store(true)
	p.mu.Unlock()
}
