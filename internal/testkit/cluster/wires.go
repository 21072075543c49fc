package cluster

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// wires connect the peer ports of nodes, which they know by index. dial is safe for concurrent use.
type wires interface {
	// place returns a node's peer address, given a free one.
	place(node int, free string) string
	dial(ctx context.Context, from int, address string) (net.Conn, error)
	set(from, to int, f Fault)
	close()
}

func newWires(nodes int) wires {
	if network := memnet.Current(); network != nil {
		return &hosts{network: network}
	}
	r := &relays{links: make([][]*link, nodes)}
	for i := range r.links {
		for range nodes {
			r.links[i] = append(r.links[i], newLink())
		}
	}
	return r
}

// virtualLatency is the least delay of a link in virtual time. Without any, no fault could meet a write
// in flight, and a client that writes without a pause would stop the clock.
const virtualLatency = time.Millisecond

// hosts are the wires of virtual time: each node is a host of the network in memory.
type hosts struct {
	network *memnet.Network
	placed  int
}

func hostOf(node int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(node + 1)}) }

func (h *hosts) place(node int, free string) string {
	for ; h.placed <= node; h.placed++ {
		for other := range h.placed {
			h.set(h.placed, other, Fault{})
			h.set(other, h.placed, Fault{})
		}
	}
	return netip.AddrPortFrom(hostOf(node), netip.MustParseAddrPort(free).Port()).String()
}

func (h *hosts) dial(ctx context.Context, from int, address string) (net.Conn, error) {
	return h.network.DialFrom(ctx, hostOf(from), address)
}

func (h *hosts) set(from, to int, f Fault) {
	f.Delay = max(f.Delay, virtualLatency)
	h.network.SetLink(hostOf(from), hostOf(to), memnet.Link(f))
}

func (h *hosts) close() {}

// relays are the wires of real time: goroutines carry the bytes between two loopback connections.
type relays struct {
	links [][]*link // [from][to]
	nodes sync.Map  // from peer addresses to indexes
	carry sync.WaitGroup
}

func (r *relays) place(node int, free string) string {
	r.nodes.Store(free, node)
	return free
}

func (r *relays) dial(ctx context.Context, from int, address string) (net.Conn, error) {
	node, known := r.nodes.Load(address)
	if !known {
		return nil, fmt.Errorf("no node at %s", address)
	}
	to := node.(int)
	if max(from, to) >= len(r.links) {
		return sockets.Dial(ctx, "tcp", address)
	}
	return dialThrough(ctx, address, r.links[from][to], r.links[to][from], &r.carry)
}

func (r *relays) set(from, to int, f Fault) { r.links[from][to].set(f) }

// close ends the connections that hold dropped bytes in both directions, and so do not see their ends close.
func (r *relays) close() {
	for _, l := range slices.Concat(r.links...) {
		l.closeAll()
	}
	r.carry.Wait()
}
