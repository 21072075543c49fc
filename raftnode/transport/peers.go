package transport

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// MaxMessage bounds one call between nodes: a batch of commands with room to spare.
const MaxMessage = 16 << 20

// Window is the flow-control window of calls between nodes. A fixed window turns off gRPC's
// bandwidth estimation, which follows nearly every small message with a ping and its answer.
const Window = 4 << 20

// Peers keeps one connection for calls to each address. It is safe for concurrent use.
type Peers struct {
	mux *mux.Mux

	mu     sync.Mutex
	conns  map[string]*peerConn
	closed bool
}

// peerConn is the way to one address. gRPC connects it again when its TCP connection breaks.
type peerConn struct {
	*grpc.ClientConn
	current atomic.Pointer[streamingClient] // of the last TCP connection
}

// reconnected gives up the streams of the connection before.
func (c *peerConn) reconnected() {
	if old := c.current.Swap(newStreamingClient(peerpb.NewPeerClient(c))); old != nil {
		old.close()
	}
}

// NewPeers makes the connections of a node; none is dialled before it is used.
func NewPeers(m *mux.Mux) *Peers { return &Peers{mux: m, conns: make(map[string]*peerConn)} }

var errPeersClosed = errors.New("calls to peers are closed")

func (p *Peers) conn(address string) (*peerConn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, errPeersClosed
	}
	if c := p.conns[address]; c != nil {
		return c, nil
	}
	peer := new(peerConn)
	c, err := grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(insecure.NewCredentials()), // the mux secures the connection
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			c, err := p.mux.Dial(ctx, mux.RPC, address, mux.Identity{})
			if err != nil {
				return nil, err
			}
			peer.reconnected()
			return c, nil
		}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: 500 * time.Millisecond},
			MinConnectTimeout: 2 * time.Second,
		}),
		// A call whose outcome is unknown is never made again behind our back.
		grpc.WithDisableRetry(),
		grpc.WithDisableServiceConfig(),
		grpc.WithIdleTimeout(0),
		grpc.WithStaticStreamWindowSize(Window),
		grpc.WithStaticConnWindowSize(Window),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(MaxMessage)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
	)
	if err != nil {
		return nil, err
	}
	peer.ClientConn = c
	p.conns[address] = peer
	return peer, nil
}

// Client is for calls that may be repeated: it fails at once when there is no connection.
func (p *Peers) Client(address string) (peerpb.PeerClient, error) {
	c, err := p.conn(address)
	if err != nil {
		return nil, err
	}
	c.Connect()
	return peerpb.NewPeerClient(c), nil
}

// Connected waits until there is a connection. Its error therefore means that nothing
// was sent, which a failed call alone does not tell.
func (p *Peers) Connected(ctx context.Context, address string) (peerpb.PeerClient, error) {
	c, err := p.conn(address)
	if err != nil {
		return nil, err
	}
	for {
		state := c.GetState()
		if state == connectivity.Ready {
			return c.current.Load(), nil
		}
		if state == connectivity.Idle {
			c.Connect()
		}
		if !c.WaitForStateChange(ctx, state) {
			return nil, ctx.Err()
		}
	}
}

// Close ends all calls and lets none begin. It waits for nothing.
func (p *Peers) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	for _, c := range p.conns {
		c.Close()
	}
	p.conns = nil
}
