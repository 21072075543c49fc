package grpcapi

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/connstate"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
)

const (
	// replacedOnceIn is how long a node keeps an instance for that reason only once. A process that crashes in a loop takes
	// its instance over from its last run each time, and would otherwise stay listed.
	replacedOnceIn = 10 * time.Minute
	// redoneAfter is the least age of an instance that a redo takes over, since Python's first comes 30 s after the client's start.
	// A younger one belongs to another process that has started with this one.
	redoneAfter = 10 * time.Second
	// verdictWithin is how soon after a takeover the leader ends the earlier claim, unless its connection is alive.
	verdictWithin = 3 * time.Second
)

// noteRegistration remembers a new connection that registers what another one holds: its client has reconnected. If the
// other one is open here, they are more likely two workers that share a port.
func (s *Server) noteRegistration(c *conn.Conn, change publish.Change) {
	if len(change.Specs) == 0 || time.Since(c.Opened()) >= c.SDK().ReplacesWithin {
		return
	}
	if service := s.opts.State.Service(change.Service); service != nil {
		in := service.Instance(change.Specs[0].Address)
		if in != nil && in.Session != "" && s.conns.ByID(in.Session) == nil && time.Since(time.UnixMilli(in.Since)) >= redoneAfter {
			c.State().Takeover.CompareAndSwap(nil, &connstate.Takeover{Key: in.Address.In(service.Key), From: in.Session, At: time.Now()})
		}
	}
}

// mayBeReplaced reports whether a client has just reconnected with this connection. If it closes it now, that
// is probably for its other attempt, and it registers again only with its next redo, up to 30 s later.
func (s *Server) mayBeReplaced(c *conn.Conn) bool {
	t := c.State().Takeover.Load()
	if t == nil || time.Since(c.Opened()) >= c.SDK().ReplacesWithin {
		return false
	}
	earlier, open := s.opts.State.Session(t.From)
	alive := open && time.Since(t.At) >= verdictWithin && slices.Contains(earlier.Publication(t.Key.Service), t.Key.Address())
	return !alive
}
