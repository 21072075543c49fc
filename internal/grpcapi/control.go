package grpcapi

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// ready tells whether calls are served.
func (s *Server) ready() bool { return s.opts.Condition().Serves() }

// welcome tells whether new connections are taken.
func (s *Server) welcome() bool {
	return s.ready() && !s.draining.Load() && !s.fenced.Load() && !s.opts.Leaving()
}

// Fence tells that this node is cut off from the others, which go on without it, or that
// it is back. While it is cut off, new connections are turned away, and the open ones
// are closed within a few seconds: their clients publish through another node before what
// they published here goes, and get current lists there.
func (s *Server) Fence(on bool) {
	if s.fenced.Swap(on) == on {
		return
	}
	s.opts.Logger.Warn("gRPC clients are sent to other nodes", "fenced", on)
	if on {
		s.Shed()
	} else {
		s.StopShedding()
	}
}

// Shed closes all connections, spread over FenceSpread, so that their clients try
// the next node of their lists. Their instances stay, and they may come back. It does not block.
func (s *Server) Shed() {
	s.shedding.Store(true)
	select {
	case s.fenceCh <- struct{}{}:
	default:
	}
}

// StopShedding keeps the connections that Shed has not closed yet, unless the node refuses new ones.
func (s *Server) StopShedding() { s.shedding.Store(false) }

// runFence closes the connections after each Shed; see StopShedding.
func (s *Server) runFence(ctx context.Context) error {
	for {
		select {
		case <-s.fenceCh:
		case <-ctx.Done():
			return ctx.Err()
		}
		s.opts.Conn.Consumers.Prolong()
		all := s.conns.All()
		rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		start, spread := time.Now(), s.opts.FenceSpread
		if s.opts.Leaving() {
			spread -= spread / 3 // the last client must be gone before the removal
		}
		for i, c := range all {
			at := start.Add(spread * time.Duration(i) / time.Duration(len(all)))
			if !clock.Sleep(ctx, time.Until(at)) {
				return ctx.Err()
			}
			if !s.shedding.Load() && s.welcome() {
				break
			}
			c.Close(conn.Fenced)
		}
	}
}

// Exceptions are the sessions that must not be renewed although the state has them: their
// connections have ended, by the client or by this node.
func (s *Server) Exceptions() []string { return s.sessions.Exceptions() }

// Connected is how many connections are set up.
func (s *Server) Connected() int { return s.conns.Len() }

// HoldsBack reports whether clients have lately had to wait to be admitted, so that they may not have
// registered again yet.
func (s *Server) HoldsBack() bool {
	l := s.listener.Load()
	return l != nil && l.HoldsBack()
}

// Kick closes a connection, false when there is none of that id. Every client then makes
// a new one, to the next server of its list; what it publishes stays meanwhile.
func (s *Server) Kick(id string) bool {
	c := s.conns.ByID(id)
	if c == nil {
		return false
	}
	c.Close(conn.Operator)
	return true
}

// Redirect asks a client to move to a server of its own list, by that server's address and
// main port; false when there is no connection of that id, it is too young to be asked, or its
// SDK cannot move. The caller vouches that the server is up: the Go SDK would try it for ever.
func (s *Server) Redirect(id, host, port string) bool {
	c := s.conns.ByID(id)
	return c != nil && s.move(c, moveOrder{to: report.Destination{Host: host, Port: port, Up: true}, again: true})
}

// Status is how the port is.
type Status struct {
	// Connections have told who they are; Publishing of them have a session.
	Connections, Publishing int
	Subscriptions           int64
	// Fenced and Draining tell that new connections are turned away.
	Fenced, Draining bool
	// Clients counts connections by kind of client.
	Clients map[string]int
}

// Status looks at all connections.
func (s *Server) Status() Status {
	st := Status{
		Publishing: s.sessions.Publishing(), Subscriptions: s.conns.Subscriptions(),
		Fenced: s.fenced.Load(), Draining: s.draining.Load(), Clients: make(map[string]int),
	}
	for _, c := range s.conns.All() {
		info, _ := c.Info()
		st.Connections++
		st.Clients[info.Kind()]++
	}
	return st
}

// Roster lists this node's connections and subscribers.
func (s *Server) Roster() conn.Roster { return conn.Roster{Table: s.conns} }
