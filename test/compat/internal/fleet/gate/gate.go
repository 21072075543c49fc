// Package gate is the network between one client and the nodes. It cuts connections on demand and
// records what passed over them, which is the evidence that does not come from a server's logs.
package gate

import (
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// grpcOffset is how far above its HTTP port clients look for a node's gRPC port.
const grpcOffset = 1000

// Any stands for no node in particular.
const Any = -1

// Gate listens on the nodes' ports at a loopback address of its own. It is safe for concurrent use.
type Gate struct {
	nodes     []netip.AddrPort
	servers   []string
	listeners []net.Listener
	running   sync.WaitGroup
	silent    atomic.Bool
	requests  requestLog

	mu      sync.Mutex
	steered int
	blocked map[int]bool
	open    map[*pipe]bool
	links   []*recorder
}

// Open starts a gate at ip for the nodes with these HTTP addresses.
func Open(ip netip.Addr, nodes []netip.AddrPort) (*Gate, error) {
	g := &Gate{nodes: nodes, steered: Any, blocked: map[int]bool{}, open: map[*pipe]bool{}}
	g.requests.waiting = map[*pipe]int{}
	for node, at := range nodes {
		g.servers = append(g.servers, netip.AddrPortFrom(ip, at.Port()).String())
		for _, offset := range []uint16{0, grpcOffset} {
			l, err := net.Listen("tcp", netip.AddrPortFrom(ip, at.Port()+offset).String())
			if err != nil {
				g.Close()
				return nil, err
			}
			g.listeners = append(g.listeners, l)
			g.running.Go(func() {
				for in, err := l.Accept(); err == nil; in, err = l.Accept() {
					g.running.Go(func() { g.carry(in, node, offset) })
				}
			})
		}
	}
	return g, nil
}

// Servers returns the addresses that the client is to use, comma separated.
func (g *Gate) Servers() string { return strings.Join(g.servers, ",") }

// Steer leads new connections to one node, whichever the client chooses. Any ends that.
func (g *Gate) Steer(node int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.steered = node
}

// Block closes the connections to a node, or with Any to all nodes, and refuses new ones until Unblock.
func (g *Gate) Block(node int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.blocked[node] = true
	for p := range g.open {
		if node == Any || p.node == node {
			p.close(Test)
		}
	}
}

// Unblock undoes every Block.
func (g *Gate) Unblock() {
	g.mu.Lock()
	defer g.mu.Unlock()
	clear(g.blocked)
}

// Silence drops all traffic from now on and closes nothing, as if the client's host had lost power.
func (g *Gate) Silence() { g.silent.Store(true) }

// Links returns the gRPC connections so far.
func (g *Gate) Links() (links []Link) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, r := range g.links {
		links = append(links, r.snapshot())
	}
	return links
}

// Close ends all connections and waits for the gate's goroutines.
func (g *Gate) Close() {
	for _, l := range g.listeners {
		_ = l.Close()
	}
	g.Block(Any)
	g.running.Wait()
}

func (g *Gate) carry(in net.Conn, node int, offset uint16) {
	defer in.Close()
	g.mu.Lock()
	if g.steered != Any {
		node = g.steered
	}
	g.mu.Unlock()
	out, err := net.Dial("tcp", netip.AddrPortFrom(g.nodes[node].Addr(), g.nodes[node].Port()+offset).String())
	if err != nil {
		return
	}
	defer out.Close()
	p := &pipe{node: node, client: in, server: out, silent: &g.silent, requests: &g.requests}
	if offset == grpcOffset {
		p.recorder = &recorder{link: Link{Node: node, Opened: time.Now()}}
	}
	if !g.admit(p) {
		return
	}
	p.run()
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.open, p)
}

func (g *Gate) admit(p *pipe) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.blocked[Any] || g.blocked[p.node] || g.silent.Load() {
		return false
	}
	g.open[p] = true
	if p.recorder != nil {
		g.links = append(g.links, p.recorder)
	}
	return true
}
