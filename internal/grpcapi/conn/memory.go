package conn

import (
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// subscriptionBytes is the cost of a subscription without its names, if no other has the same service.
const subscriptionBytes = 1632

// demandBytes is the further cost of one that asks for clusters.
const demandBytes = 128

// viewBytes is what a view is charged. Allocations are rounded up by an eighth at most.
func viewBytes(key registry.ServiceKey, clusters string) int64 {
	names := len(key.Namespace) + len(key.Grouped) + len(clusters)
	if clusters != "" {
		names += demandBytes
	}
	return int64(subscriptionBytes + names + names/8)
}

// Memory is the request memory of the connection.
func (c *Conn) Memory() *wire.Peer { return c.peer }

// Reserve takes subscription memory until Unreserve or the connection's end. The error is ErrEnded or a
// registry.ErrOverloaded.
func (c *Conn) Reserve(bytes int64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.reserve(bytes)
}

// reserve needs mu.
func (c *Conn) reserve(bytes int64) error {
	if c.ended {
		return ErrEnded
	}
	c.kept.MoveTo(c.peer.Client())
	err := c.kept.Take(bytes)
	if isTooLarge(err) { // it fits once the client ends another
		return registry.ErrOverloaded.Because(err.Error())
	}
	return err
}

func isTooLarge(err error) bool {
	_, is := errors.AsType[*inflight.TooLargeError](err)
	return is
}

// Unreserve returns what Reserve took.
func (c *Conn) Unreserve(bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.kept.Give(bytes)
}

// hoards reports whether a connection without instances has left a counted message unread for too long.
// gRPC cannot take a single message back.
func (t *Table) hoards(c *Conn, now time.Time) bool {
	since := now.Add(-t.opts.BlockedAfter)
	return c.peer.UnreadSince(since) && t.pauses.Resumed(now).Before(since) && (t.opts.Publishes == nil || !t.opts.Publishes(c))
}
