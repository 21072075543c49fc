package grpcapi

import (
	"context"
	"hash/maphash"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// ackTime is how long a client gets to take in its SetupAckRequest.
	ackTime = 50 * time.Millisecond
	// turnPatience is how long a handshake waits for its turn. The SDK gives up after 3 s.
	turnPatience = time.Second
)

// handshakes lets the Python clients of one host negotiate one after another. After an outage that SDK connects twice
// at once, and both attempts share one slot for the acknowledgement. If they overlap, one waits 5 s in vain, and its
// next try replaces the connection that holds the instances. Nothing tells which two attempts are of one client,
// and a node does not see an attempt at another node.
//
// Hosts share a fixed number of lines, which at worst makes one wait without need. It is safe for concurrent use.
type handshakes struct {
	lines [1024]atomic.Pointer[handshake]
}

// handshake is the last arrival in a line.
type handshake struct {
	conn *conn.Conn
	// begun is set before turn is closed.
	turn  chan struct{}
	begun time.Time
}

// await returns when the previous handshake of the host is over, or the patience is. reported is the address that the
// client gives for itself, which tells the hosts behind a proxy apart.
func (h *handshakes) await(ctx context.Context, c *conn.Conn, reported string) {
	line := &h.lines[maphash.Comparable(clientSeed, [2]string{c.Addr().Addr().String(), reported})%uint64(len(h.lines))]
	mine := &handshake{conn: c, turn: make(chan struct{})}
	previous := line.Swap(mine)
	defer func() {
		mine.begun = time.Now()
		close(mine.turn)
	}()
	if previous == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, turnPatience)
	defer cancel()
	select {
	case <-previous.turn:
	case <-ctx.Done():
		return
	}
	if time.Since(previous.begun) < turnPatience && !previous.conn.Ended() && previous.conn.AwaitSetup(ctx) {
		clock.Sleep(ctx, ackTime)
	}
}

// negotiates reports whether a caller is offered the negotiation of abilities, and may wait for its turn. Python
// refuses every call about MCP servers and agents without it, and says only later whether it is such a client.
func (s *Server) negotiates(ctx context.Context, c *conn.Conn, reported string) bool {
	collides := slices.ContainsFunc(metadata.ValueFromIncomingContext(ctx, "user-agent"), sdk.NegotiationMayCollide)
	first := c != nil && !c.State().Greeted.Swap(true)
	if collides && first && !s.opts.NoPythonNegotiation {
		s.handshakes.await(ctx, c, reported)
	}
	return !collides || !s.opts.NoPythonNegotiation
}
