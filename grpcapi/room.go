package grpcapi

import (
	"hash/maphash"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/registry/report"
)

// sentAwayFor is how long a client that comes back is not sent away again. Its server list may lack the node with room.
const sentAwayFor = 10 * time.Minute

// sentAway remembers the clients that were sent to a node with more subscription memory. Nothing names a client across
// its connections, so those with the same addresses, application and SDK count as one. It is safe for concurrent use.
type sentAway struct {
	mu sync.Mutex
	at map[uint64]time.Time
}

var clientSeed = maphash.MakeSeed()

func clientOf(c *conn.Conn) uint64 {
	type client struct {
		addr netip.Addr
		info conn.Info
	}
	info, _ := c.Info()
	return maphash.Comparable(clientSeed, client{c.Addr().Addr(), info})
}

// cameBack reports whether a connection was opened after its client was sent away.
func (s *sentAway) cameBack(c *conn.Conn, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, found := s.at[clientOf(c)]
	return found && !c.Opened().Before(at) && now.Sub(at) < sentAwayFor
}

// add keeps the earlier time of a client that is known, so that all its new connections count as returns.
func (s *sentAway) add(c *conn.Conn, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.at == nil {
		s.at = make(map[uint64]time.Time)
	}
	if _, found := s.at[clientOf(c)]; !found {
		s.at[clientOf(c)] = now
	}
}

func (s *sentAway) expire(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.at, func(_ uint64, at time.Time) bool { return now.Sub(at) >= sentAwayFor })
}

// roomNeeded is the subscription memory that a client should find on another node, or 0 if it is to stay.
func (s *Server) roomNeeded(c *conn.Conn, now time.Time) int64 {
	need := c.Refusals().Needs(now)
	if _, asked := c.AskedToMove(); need == 0 || asked || s.sentAway.cameBack(c, now) {
		return 0
	}
	return need
}

// sendToRoom moves clients whose subscriptions were refused, as far as they fit into the order's room.
func (s *Server) sendToRoom(order report.Shed) (moved int) {
	now := time.Now()
	s.sentAway.expire(now)
	for _, c := range s.conns.All() {
		need := s.roomNeeded(c, now)
		if need == 0 || need > order.Room || moved == order.Limit {
			continue
		}
		s.sentAway.add(c, now)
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
