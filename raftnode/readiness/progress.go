package readiness

import (
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/peerpb"
)

// progress is what this node knows of the leader's and the other nodes' progress.
type progress struct {
	mu      sync.Mutex
	target  uint64    // applied index of the leader at the first word from it
	caught  bool      // this node has once reached target as a voter
	index   uint64    // newest applied index that a leader told
	told    time.Time // when it was asked for that
	current time.Time // newest such time whose index is applied here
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
func (p *progress) look(applied uint64, voter bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.target != 0 && applied >= p.target && voter {
		p.caught = true
	}
	if p.index != 0 && applied >= p.index && p.told.After(p.current) {
		p.current = p.told
	}
}

// lead notes that this node leads: nothing is newer than what it has.
func (p *progress) lead(now time.Time) {
	p.mu.Lock()
	p.caught, p.current = true, now
	p.mu.Unlock()
}
