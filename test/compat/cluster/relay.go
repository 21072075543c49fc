package cluster

import (
	"io"
	"net"
	"slices"
	"sync"
)

// Relay carries the traffic between the nodes, so that a node can be cut off from its peers
// without privileges, while clients still reach it. It is safe for concurrent use.
type Relay struct {
	cluster   *Cluster
	listeners []net.Listener
	running   sync.WaitGroup

	mu       sync.Mutex
	isolated *Node
	links    map[net.Conn]*Node // accepted connections and their targets
}

// NewRelay makes the nodes advertise the relay's addresses. Call it before they start.
func NewRelay(c *Cluster) (*Relay, error) {
	r := &Relay{cluster: c, links: make(map[net.Conn]*Node)}
	for _, n := range c.Nodes {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			r.Close()
			return nil, err
		}
		n.advertise, r.listeners = l.Addr().String(), append(r.listeners, l)
		r.running.Go(func() {
			for in, err := l.Accept(); err == nil; in, err = l.Accept() {
				r.running.Go(func() { r.carry(in, n) })
			}
		})
	}
	return r, nil
}

func (r *Relay) carry(in net.Conn, to *Node) {
	defer in.Close()
	if !r.admit(in, to) {
		return
	}
	if out, err := net.Dial("tcp", to.peer); err == nil {
		r.running.Go(func() { _, _ = io.Copy(out, in); _ = out.Close() })
		_, _ = io.Copy(in, out)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.links, in)
}

func (r *Relay) admit(in net.Conn, to *Node) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.allowed(in, to) {
		return false
	}
	r.links[in] = to
	return true
}

// allowed tells whether neither end of a connection is the isolated node. It needs mu.
func (r *Relay) allowed(in net.Conn, to *Node) bool {
	return r.isolated == nil || to != r.isolated && slices.ContainsFunc(r.cluster.Nodes, func(from *Node) bool {
		return from != r.isolated && from != to && r.cluster.dialed(from, in)
	})
}

// Isolate closes and refuses all connections between n and its peers. With nil it heals the cut.
func (r *Relay) Isolate(n *Node) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isolated = n
	for in, to := range r.links {
		if !r.allowed(in, to) {
			_ = in.Close()
		}
	}
}

// Close stops the relay. It waits for the connections to end, so close the cluster first.
func (r *Relay) Close() {
	for _, l := range r.listeners {
		_ = l.Close()
	}
	r.running.Wait()
}
