package conn

import (
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
)

// moveWindow is for how long a request to move counts. It outlasts any pause that a connection survives
// by default.
const moveWindow = time.Minute

// AskToMove sends a ConnectResetRequest, and reports whether it could be queued.
func (c *Conn) AskToMove(host, port string) bool {
	c.moveAsked.Store(new(time.Now())) // first, since the client may leave at once
	return c.Send(func(request string) *payload.Payload { return message.Reset(request, c.id, host, port) }, nil)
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
