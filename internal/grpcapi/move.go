package grpcapi

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// leavingFor is how long a client that was asked to move counts as gone.
	leavingFor = 5 * time.Second
	// unlistedHost is in no client's server list. The Go SDK ignores a request to move that names no
	// server, and takes the next of its list for one that it does not know.
	unlistedHost = "next.invalid"
)

// Load counts the connections.
func (s *Server) Load() report.Load {
	all, now := s.conns.All(), time.Now()
	load := report.Load{Connections: len(all), Accepting: s.welcome(), Room: s.opts.Memory.Subscriptions.Room()}
	for _, c := range all {
		if s.roomNeeded(c, now) > 0 {
			load.Short++
		}
	}
	load.Leaving = load.Connections - len(staying(all))
	return load
}

// staying removes the connections whose clients are about to leave.
func staying(all []*conn.Conn) []*conn.Conn {
	return slices.DeleteFunc(all, func(c *conn.Conn) bool {
		ago, asked := c.AskedToMove()
		return asked && ago < leavingFor
	})
}

// ShedTo carries out an order and returns how many clients it asked or disconnected. The oldest
// connections go first, so a client that has just moved, or has come back, is the last to move again.
// Their instances stay while they reconnect. It does not block.
func (s *Server) ShedTo(order report.Shed) (moved int) {
	if order.Room > 0 {
		return s.sendToRoom(order)
	}
	all := staying(s.conns.All())
	want := min(len(all)-order.Keep, order.Limit)
	if want <= 0 {
		return 0
	}
	how := moveOrder{to: order.To}
	if order.Force {
		how.orClose = conn.Operator
	}
	slices.SortFunc(all, func(a, b *conn.Conn) int { return a.Opened().Compare(b.Opened()) })
	for _, c := range all {
		if moved == want || time.Since(c.Opened()) < order.MinAge {
			break
		}
		sent := s.move(c, how)
		if sent {
			moved++
		}
	}
	return moved
}

// Move asks the client of one connection to move, and reports whether it did. For a new
// connection it first waits up to a second. A client whose SDK cannot move is not asked.
func (s *Server) Move(ctx context.Context, id string, to report.Destination) bool {
	c := s.conns.ByID(id)
	return c != nil && clock.Sleep(ctx, s.opts.Conn.Quiet-time.Since(c.Opened())) && s.move(c, moveOrder{to: to, again: true})
}

// moveOrder says where a client is to go, and how firmly.
type moveOrder struct {
	to      report.Destination
	again   bool        // ask even a client that was lately asked and has stayed
	orClose conn.Reason // unless empty, disconnect a client that is not asked
}

// move decides every move, and reports whether the client was asked or disconnected. It never asks a client that
// cannot move, because the node would then take that client's death for the move, and keep its instances.
func (s *Server) move(c *conn.Conn, how moveOrder) bool {
	_, stayed := c.AskedToMove()
	futile := c.SDK().IgnoresMoves || stayed && !how.again
	switch {
	case time.Since(c.Opened()) < s.opts.Conn.Quiet, futile && how.orClose == "":
		return false
	case futile:
		c.Close(how.orClose)
		return true
	case c.SDK().NeedsLiveTarget && !how.to.Up:
		return c.AskToMove(unlistedHost, "0")
	}
	return c.AskToMove(how.to.Host, how.to.Port)
}
