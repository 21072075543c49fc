package grpcapi

import (
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/busy"
)

const (
	// heldWrite is the delay that a write stands for while it waits for its commit. During an election the node
	// is idle, but all clients that it lets in go on to subscribe at the same moment.
	heldWrite = 200 * time.Microsecond
	// maxHeldWrites keeps a node without a majority, or with a slow disk, open to clients that come to read.
	maxHeldWrites = 50
)

// goesFirst reports whether a busy node postpones pushes for a type of call. Health checks do not count,
// since an idle fleet makes thousands a second. Nor do writes, whose purpose is the push.
func goesFirst(kind string) bool { return kind != message.TypeHealthCheck && !largeTypes[kind].writes }

// callDelay is the transport.Load of a Server.
type callDelay struct {
	sessions *publish.Manager
	sockets  busy.Sockets
}

// Delay implements transport.Load.
func (d *callDelay) Delay() time.Duration {
	return max(d.sockets.Delay(), time.Duration(min(d.sessions.Held(), maxHeldWrites))*heldWrite)
}
