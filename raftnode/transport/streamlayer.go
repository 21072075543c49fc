package transport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// StreamLayer is Raft's way to the peer port.
type StreamLayer struct {
	net.Listener

	// Mux dials.
	Mux *mux.Mux
	// ServerAt names the server that must answer at an address.
	ServerAt func(raft.ServerAddress) (raft.ServerID, bool)
	// FallbackAddrs are addresses at which members may be that have moved.
	FallbackAddrs func() []string
}

// Dial connects to a member by the address in the configuration.
// Whoever answers must be the very incarnation that the configuration has there. One that
// is not there may have moved while there was no leader to note it.
func (s *StreamLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	id, known := s.ServerAt(address)
	if !known {
		return nil, fmt.Errorf("dial peer %s: not in the configuration", address)
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	c, err := s.Mux.Dial(ctx, mux.Raft, string(address), member.IdentityOf(id))
	if err == nil {
		return &patient{Conn: c}, nil
	}
	for _, other := range s.FallbackAddrs() {
		if c, failed := s.Mux.Dial(ctx, mux.Raft, other, member.IdentityOf(id)); failed == nil {
			return &patient{Conn: &detour{Conn: c, layer: s, address: address, id: id}}, nil
		}
	}
	// A typed nil must not become a net.Conn.
	return nil, err
}

// errReassigned fails a call to an address that the configuration has given to another member meanwhile.
var errReassigned = errors.New("the address now belongs to another member")

// detour is a connection to a member that was not at its address. Raft pools connections by address, so once another
// member has that address, it would count this one's votes and acknowledgements for the other.
type detour struct {
	net.Conn
	layer   *StreamLayer
	address raft.ServerAddress
	id      raft.ServerID
}

// Write sends nothing once the address is another member's.
func (d *detour) Write(b []byte) (int, error) {
	holder, configured := d.layer.ServerAt(d.address)
	if configured && holder != d.id {
		return 0, errReassigned
	}
	return d.Conn.Write(b)
}

// dialOnly dials through a stream layer, and takes no connections: those are another's.
type dialOnly struct {
	raft.StreamLayer
	closed chan struct{}
	once   sync.Once
}

func newDialOnly(layer raft.StreamLayer) *dialOnly {
	return &dialOnly{StreamLayer: layer, closed: make(chan struct{})}
}

// Dial connects to a member. Whoever sends a snapshot sets one deadline for all of it.
func (d *dialOnly) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	c, err := d.StreamLayer.Dial(address, min(timeout, Timeout))
	if p, is := c.(*patient); is {
		return p.Conn, err
	}
	return c, err
}

// Accept waits for Close.
func (d *dialOnly) Accept() (net.Conn, error) {
	<-d.closed
	return nil, net.ErrClosed
}

// Close ends Accept.
func (d *dialOnly) Close() error {
	d.once.Do(func() { close(d.closed) })
	return nil
}

const (
	// slowest is the pace, in bytes a second, at which a link that is slow must still take
	// what Raft sends, and large what is so little that it needs no time of its own.
	slowest = 1 << 20
	large   = 64 << 10
)

// patient is a connection whose deadlines are about silence and not about size: a large
// append over a slow link has as much time more as its bytes need, as long as they leave.
type patient struct {
	net.Conn
	unanswered atomic.Int64 // bytes sent since something was read
}

// Write sends, with the deadline put off by each piece that left.
func (p *patient) Write(b []byte) (int, error) {
	sent := 0
	for sent < len(b) {
		piece := b[sent:min(len(b), sent+large)]
		n, err := p.Conn.Write(piece)
		sent += n
		if err != nil {
			return sent, err
		}
		if unanswered := p.unanswered.Add(int64(n)); unanswered >= large {
			p.Conn.SetDeadline(time.Now().Add(Timeout + time.Duration(unanswered)*time.Second/slowest))
		}
	}
	return sent, nil
}

// Read receives.
func (p *patient) Read(b []byte) (int, error) {
	n, err := p.Conn.Read(b)
	if n > 0 {
		p.unanswered.Store(0)
	}
	return n, err
}

// SetReadDeadline is that of net.Conn, put off by the time that what was sent needs.
func (p *patient) SetReadDeadline(t time.Time) error {
	if unanswered := p.unanswered.Load(); unanswered >= large {
		t = t.Add(time.Duration(unanswered) * time.Second / slowest)
	}
	return p.Conn.SetReadDeadline(t)
}
