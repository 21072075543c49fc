package grpcapi

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
)

// DefaultClientPause is the pause of a client that its connection outlives by default.
const DefaultClientPause = 10 * time.Second

const (
	// responseTime is what a client gets to respond to a ping once it runs again.
	responseTime = 2 * time.Second
	// reconnectWindow is for how long after a pause or a partition of this node a connection that ends is taken
	// for a reconnect. Clients that gave up on the node close their old connections in that time.
	reconnectWindow = 10 * time.Second
)

// TolerateClientPause sets the timeouts so that a client that stops running for up to d keeps
// its connection. The pause may begin just as a ping is sent, so each wait must outlast it.
func (o *Options) TolerateClientPause(d time.Duration) {
	o.PingTimeout, o.Conn.DetectTimeout = d+responseTime, d+responseTime
	o.Conn.BlockedAfter = max(o.Conn.BlockedAfter, d+responseTime)
}

// decideEnd decides, once, what outlasts a connection. It notes on the connection whether the instances stay, and reports
// whether the client may go on using its lists. Only one that has closed the connection without a cause is taken to have exited.
func (s *Server) decideEnd(c *conn.Conn, why conn.Reason) (listsStay bool) {
	_, moves := c.AskedToMove()
	var comesBack bool
	switch {
	case why != conn.ClientGone:
		comesBack = why.Keeps()
	case moves, time.Since(s.conns.Resumed()) < reconnectWindow, s.wasCutOff(c), !s.ready():
		comesBack = true // SDKs close the old connection before they register over the new one
	case s.mayBeReplaced(c):
		comesBack = s.replaced.add(c.State().Takeover.Load().Key, time.Now(), replacedOnceIn)
	}
	c.State().InstancesStay.Store(comesBack)
	hungUp := why == conn.ClientGone && !c.Abandoned()
	shutsDown := time.Since(time.Unix(0, c.State().Deregistered.Load())) < longestShutdown
	c.State().Exited.Store(hungUp && shutsDown && !s.sessions.Publishes(c.ID()))
	return comesBack || !hungUp
}

// longestShutdown is how long after its deregistration a client may hang up and count as exited. One that stays for
// longer has only stopped providing, and may still consume.
const longestShutdown = 2 * time.Minute

// wasCutOff reports whether this node has just been out of touch while a connection was open.
func (s *Server) wasCutOff(c *conn.Conn) bool {
	last := s.opts.CutOff()
	return last.After(c.Opened()) && time.Since(last) < reconnectWindow
}
