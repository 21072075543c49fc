package memnet

import (
	"context"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync/atomic"
	"syscall"
	"time"
)

// Link is what the network does to the packets from one host to another. The zero value passes them at once.
type Link struct {
	// Drop loses all packets. TCP sends its bytes again, so they arrive once the link passes, unless their
	// writer has closed the connection meanwhile.
	Drop bool
	// Reset ends the connections between the two hosts, and refuses new ones.
	Reset bool
	// Delay holds each packet back, by Delay and up to Jitter more.
	Delay  time.Duration
	Jitter time.Duration
	// BytesPerSecond bounds the flow of each connection when above 0.
	BytesPerSecond int
	// OneByOne gives readers single bytes.
	OneByOne bool
}

// travel is the time that one packet takes.
func (l Link) travel() time.Duration {
	if l.Jitter > 0 {
		return l.Delay + rand.N(l.Jitter)
	}
	return l.Delay
}

// route is one direction between two hosts. Its connections share it.
type route struct{ link atomic.Pointer[Link] }

func (r *route) get() Link {
	if l := r.link.Load(); l != nil {
		return *l
	}
	return Link{}
}

func (n *Network) route(from, to netip.Addr) *route {
	n.mu.Lock()
	defer n.mu.Unlock()
	key := [2]netip.Addr{from.Unmap(), to.Unmap()}
	if n.routes[key] == nil {
		if n.routes == nil {
			n.routes = map[[2]netip.Addr]*route{}
		}
		n.routes[key] = new(route)
	}
	return n.routes[key]
}

// SetLink changes one direction between two hosts, also for the connections that are open.
func (n *Network) SetLink(from, to netip.Addr, l Link) {
	r := n.route(from, to)
	if r.get() == l {
		return
	}
	r.link.Store(&l)
	for _, c := range n.ends() {
		for _, s := range []*stream{c.in, c.out} {
			if s.route == r {
				s.change(s.relink)
			}
		}
	}
}

// Prune frees what is kept for pairs of hosts that have neither a connection nor a fault. No dial may be under way.
func (n *Network) Prune() {
	n.mu.Lock()
	defer n.mu.Unlock()
	used := map[*route]bool{}
	for c := range n.open {
		used[c.in.route], used[c.out.route] = true, true
	}
	maps.DeleteFunc(n.routes, func(_ [2]netip.Addr, r *route) bool { return !used[r] && r.get() == Link{} })
}

// SetOrigin makes a host the source of all connections whose dialer names none.
func (n *Network) SetOrigin(host netip.Addr) { n.origin.Store(&host) }

// CloseAll closes the sockets whose own address is selected, as the system does for a process that is killed.
func (n *Network) CloseAll(selected func(local netip.AddrPort) bool) {
	n.mu.Lock()
	listeners, udp := maps.Clone(n.listeners), maps.Clone(n.udp)
	n.mu.Unlock()
	for at, l := range listeners {
		if selected(at) {
			l.Close()
		}
	}
	for at, c := range udp {
		if selected(at) {
			c.Close()
		}
	}
	for _, c := range n.ends() {
		if selected(c.local) {
			c.Close()
		}
	}
}

func (n *Network) ends() []*conn {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(n.open))
}

// synRetry is the pause after a lost packet of a handshake. Linux begins with it and then doubles it.
const synRetry = time.Second

// handshake takes a round trip, and waits while a direction drops packets.
func handshake(ctx context.Context, there, back *route) error {
	for {
		out, in := there.get(), back.get()
		if out.Reset || in.Reset {
			return syscall.ECONNREFUSED
		}
		lost, wait := out.Drop || in.Drop, out.travel()+in.travel()
		if lost {
			wait = synRetry
		}
		if wait > 0 {
			select {
			case <-time.After(wait):
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if !lost && there.get() == out && back.get() == in {
			return nil
		}
	}
}
