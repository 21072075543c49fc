package grpcapi

import (
	"net/netip"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/busy"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
)

const (
	// heldWrite is the delay that a write stands for while it waits for its commit. During an election the node
	// is idle, but all clients that it lets in go on to subscribe at the same moment.
	heldWrite = 200 * time.Microsecond
	// maxHeldWrites is enough to slow a storm down, and keeps a node without a majority, or with a slow disk,
	// open to clients that come to read.
	maxHeldWrites = 100
)

// goesFirst reports whether a busy node postpones pushes for a type of call. Health checks do not count,
// since an idle fleet makes thousands a second. Nor do writes, whose purpose is the push.
func goesFirst(kind string) bool { return kind != message.TypeHealthCheck && !largeTypes[kind].writes }

// callDelay is the transport.Load of a Server.
type callDelay struct {
	state    State
	sessions *publish.Manager
	sockets  busy.Sockets
}

// Delay implements transport.Load.
func (d *callDelay) Delay() time.Duration {
	return max(d.sockets.Delay(), time.Duration(min(d.sessions.Held(), maxHeldWrites))*heldWrite)
}

// Publishers implements transport.Load, by the addresses that the clients report. A false one changes
// only the order in which connections are admitted.
func (d *callDelay) Publishers() map[netip.Addr]bool {
	addrs := make(map[netip.Addr]bool)
	for _, start := range d.state.SessionNodes() {
		for _, ref := range d.state.SessionsOf(start.Node, start.Epoch, 0) {
			if s, found := d.state.Session(ref.ID); found {
				if addr, err := netip.ParseAddr(s.ClientIP); err == nil {
					addrs[addr.Unmap().WithZone("")] = true
				}
			}
		}
	}
	return addrs
}
