package wire

import (
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// Peer is the request memory of one connection. It is safe for concurrent use.
type Peer struct {
	*inflight.Connection
	// spare is for one call at a time that has no room, if the port's overflow is full too.
	spare spareSlots

	mu     sync.Mutex
	unsent map[*outgoing]time.Time // those that draw on the pool, with when gRPC got them
	closed bool
}

// NewPeer makes a Peer.
func NewPeer(c *inflight.Connection) *Peer { return &Peer{Connection: c} }

// Close returns what unsent messages hold. gRPC drops those of a closed connection without freeing them.
func (p *Peer) Close() {
	p.mu.Lock()
	unsent := p.unsent
	p.unsent, p.closed = nil, true
	p.mu.Unlock()
	for o := range unsent {
		o.release()
	}
}

// UnreadSince reports whether a message that draws on the pool has waited for the client since before t.
func (p *Peer) UnreadSince(t time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, since := range p.unsent {
		if since.Before(t) {
			return true
		}
	}
	return false
}

// add reports false once the peer is closed.
func (p *Peer) add(o *outgoing) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}
	if p.unsent == nil {
		p.unsent = make(map[*outgoing]time.Time)
	}
	p.unsent[o] = time.Now()
	return true
}

func (p *Peer) remove(o *outgoing) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if delete(p.unsent, o); len(p.unsent) == 0 {
		p.unsent = nil
	}
}
