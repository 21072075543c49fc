package simulation

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// nodeHost is where internal/testkit/cluster puts a node.
func nodeHost(index int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(index + 1)}) }

func httpAddr(node int) string { return netip.AddrPortFrom(nodeHost(node), 8848).String() }
func grpcAddr(node int) string { return netip.AddrPortFrom(nodeHost(node), 9848).String() }

// damage is a fault of the links from some hosts to others. A nil list stands for all hosts.
type damage struct {
	from, to []netip.Addr
	link     memnet.Link
}

func (d *damage) hits(from, to netip.Addr) bool {
	return (d.from == nil || slices.Contains(d.from, from)) && (d.to == nil || slices.Contains(d.to, to))
}

// network keeps the links between nodes and hosts in step with overlapping faults. It is safe for concurrent use.
type network struct {
	wires   *memnet.Network
	latency time.Duration
	nodes   []netip.Addr
	// origin is the host of the operator, and of whatever else names none. Its links have no faults of their own.
	origin netip.Addr

	mu      sync.Mutex
	clients []netip.Addr
	damages []*damage
}

func newNetwork(nodes int, latency time.Duration) *network {
	n := &network{wires: memnet.Current(), latency: latency}
	for i := range nodes {
		n.nodes = append(n.nodes, nodeHost(i))
	}
	return n
}

// newHost returns the address of a new machine for clients.
func (n *network) newHost() netip.Addr {
	n.mu.Lock()
	host := netip.AddrFrom4([4]byte{127, 0, byte(2 + len(n.clients)/250), byte(1 + len(n.clients)%250)})
	n.clients = append(n.clients, host)
	n.mu.Unlock()
	n.rewire()
	return host
}

// harm applies damages until repair is called.
func (n *network) harm(damages ...*damage) (repair func()) {
	n.change(func() { n.damages = append(n.damages, damages...) })
	return func() {
		n.change(func() {
			n.damages = slices.DeleteFunc(n.damages, func(d *damage) bool { return slices.Contains(damages, d) })
		})
	}
}

// silence is the damage of a host that has lost power or its cable.
func silence(host netip.Addr) []*damage {
	return bothWays(memnet.Link{Drop: true}, []netip.Addr{host}, nil)
}

func bothWays(l memnet.Link, a, b []netip.Addr) []*damage { return []*damage{{a, b, l}, {b, a, l}} }

func (n *network) rewire() { n.change(func() {}) }

func (n *network) change(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
	for _, node := range n.nodes {
		for _, other := range slices.Concat(n.nodes, n.clients) {
			if other != node {
				n.wires.SetLink(node, other, n.link(node, other))
				n.wires.SetLink(other, node, n.link(other, node))
			}
		}
	}
}

func (n *network) link(from, to netip.Addr) memnet.Link {
	l := memnet.Link{Delay: n.latency}
	for _, d := range n.damages {
		if d.hits(from, to) {
			l.Drop, l.Reset = l.Drop || d.link.Drop, l.Reset || d.link.Reset
			l.Delay, l.Jitter = max(l.Delay, d.link.Delay), max(l.Jitter, d.link.Jitter)
		}
	}
	return l
}

// idleLimit is below the 10 s after which a node closes a connection that has sent nothing. Go's transport dials spare
// connections, and a write on one could otherwise cross that close.
const idleLimit = 8 * time.Second

// httpFrom is an HTTP client on a host. The caller closes its idle connections.
func httpFrom(host netip.Addr, timeout time.Duration) *http.Client {
	dialer := &sockets.Dialer{LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(host, 0))}
	return &http.Client{Timeout: timeout, Transport: &http.Transport{DialContext: dialer.DialContext, DisableCompression: true, IdleConnTimeout: idleLimit}}
}
