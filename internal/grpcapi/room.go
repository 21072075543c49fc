package grpcapi

import (
	"hash/maphash"
	"net/netip"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// sentAwayFor is how long a client that comes back is not sent away again. Its server list may lack the node with room.
const sentAwayFor = 10 * time.Minute

var clientSeed = maphash.MakeSeed()

// clientOf stands for a client across its connections. Nothing names it, so all with the same addresses, application and SDK count as one.
func clientOf(c *conn.Conn) uint64 {
	type client struct {
		addr netip.Addr
		info conn.Info
	}
	info, _ := c.Info()
	return maphash.Comparable(clientSeed, client{c.Addr().Addr(), info})
}

// cameBack reports whether a connection was opened after its client was sent away.
func (s *Server) cameBack(c *conn.Conn, now time.Time) bool {
	at := s.sentAway.added(clientOf(c))
	return !c.Opened().Before(at) && now.Sub(at) < sentAwayFor
}

// roomNeeded is the subscription memory that a client should find on another node, or 0 if it is to stay.
func (s *Server) roomNeeded(c *conn.Conn, now time.Time) int64 {
	need := c.Refusals().Needs(now)
	if _, asked := c.AskedToMove(); need == 0 || asked || s.cameBack(c, now) {
		return 0
	}
	return need
}

// sendToRoom moves clients whose subscriptions were refused, as far as they fit into the order's room.
// It cannot choose their node: SDKs compare only a named server's host with their list, so they take their next one.
func (s *Server) sendToRoom(order report.Shed) (moved int) {
	now := time.Now()
	for _, c := range s.conns.All() {
		need := s.roomNeeded(c, now)
		if need == 0 || need > order.Room || moved == order.Limit {
			continue
		}
		s.sentAway.add(clientOf(c), now, sentAwayFor)
		sent := s.move(c, moveOrder{to: order.To, orClose: conn.NoRoom})
		if sent {
			order.Room -= need
			moved++
		}
	}
	if moved > 0 {
		s.opts.Logger.Warn("clients were sent to another node for lack of subscription memory; raise --subscription-memory", "clients", moved)
	}
	return moved
}
