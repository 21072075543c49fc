package conn

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// moveWindow is for how long a request to move counts. It outlasts any pause that a connection survives
// by default.
const moveWindow = time.Minute

// AskToMove sends a ConnectResetRequest, and reports whether it could be queued.
func (c *Conn) AskToMove(host, port string) bool {
	now := new(time.Now())
	before := c.moveAsked.Swap(now) // first, since the client may leave at once
	queued := c.Send(func(request string) *payload.Payload { return message.Reset(request, c.id, host, port) }, nil)
	if !queued { // or the client's death would be taken for the move
		c.moveAsked.CompareAndSwap(now, before)
	}
	return queued
}

// AskedToMove reports whether the client was lately asked to move, and how long ago.
func (c *Conn) AskedToMove() (ago time.Duration, asked bool) {
	at := c.moveAsked.Load()
	if at == nil {
		return 0, false
	}
	ago = time.Since(*at)
	return ago, ago < moveWindow
}
