package schedules

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// inTransit is the number of reads that one direction of a connection holds before its sender blocks.
const inTransit = 256

// route is one direction between two addresses.
type route struct{ from, to string }

func (r route) back() route { return route{r.to, r.from} }

// link is what is wrong with a route. The zero value is a sound one.
type link struct {
	// silent holds all bytes back until the link is mended, as lost packets and TCP's repeats do.
	silent bool
	// refusing fails the dials of the route's sender, as a firewall that rejects does.
	refusing bool
	delay    time.Duration
}

// network relays connections in memory, so that it can delay, hold and reset them.
type network struct {
	wires   memnet.Network
	latency time.Duration // of each direction of a sound link
	relays  sync.WaitGroup

	mu       sync.Mutex
	links    map[route]link
	changed  chan struct{} // closed and replaced when links change
	circuits map[*circuit]struct{}
}

func newNetwork(latency time.Duration) *network {
	return &network{latency: latency, links: map[route]link{}, changed: make(chan struct{}), circuits: map[*circuit]struct{}{}}
}

func (n *network) link(r route) (l link, changed <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.links[r], n.changed
}

func (n *network) change(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
	close(n.changed)
	n.changed = make(chan struct{})
}

// set replaces the links of routes. One that refuses also loses the connections that its sender dialled.
func (n *network) set(l link, routes ...route) {
	for _, r := range routes {
		n.change(func() { n.links[r] = l })
		if l.refusing {
			n.reset(func(dialled route) bool { return dialled == r })
		}
	}
}

func (n *network) mend() { n.change(func() { clear(n.links) }) }

// reset ends the selected connections. Their bytes in transit are lost.
func (n *network) reset(selects func(dialled route) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.circuits {
		if selects(c.dialled) {
			c.end()
		}
	}
}

// close ends all connections and waits for their relays.
func (n *network) close() {
	n.reset(func(route) bool { return true })
	n.relays.Wait()
}

// pass waits while a route is silent. It reports false if done is closed first.
func (n *network) pass(r route, done <-chan struct{}) bool {
	for {
		l, changed := n.link(r)
		if !l.silent {
			return true
		}
		select {
		case <-changed:
		case <-done:
			return false
		}
	}
}

// dial connects once both directions carry packets. The connection is reset when alive ends.
func (n *network) dial(ctx, alive context.Context, r route) (net.Conn, error) {
	if !n.pass(r, ctx.Done()) || !n.pass(r.back(), ctx.Done()) {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: ctx.Err()}
	}
	if l, _ := n.link(r); l.refusing || alive.Err() != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	}
	far, err := n.wires.Dial(ctx, r.to)
	if err != nil {
		return nil, err
	}
	conn, near, err := pair(ctx)
	if err != nil {
		return nil, errors.Join(err, far.Close())
	}
	c := &circuit{dialled: r}
	var cancel context.CancelFunc
	c.ctx, cancel = context.WithCancel(alive)
	c.end = func() { cancel(); near.Close(); far.Close() }
	n.mu.Lock()
	defer n.mu.Unlock()
	n.circuits[c] = struct{}{}
	n.relay(c, r, near, far)
	n.relay(c, r.back(), far, near)
	n.relays.Go(func() {
		<-c.ctx.Done()
		c.end()
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.circuits, c)
	})
	return conn, nil
}

// pair makes the two ends of a connection.
func pair(ctx context.Context) (a, b net.Conn, err error) {
	var private memnet.Network
	l, err := private.Listen(private.FreeAddress())
	if err != nil {
		return nil, nil, err
	}
	defer l.Close()
	if a, err = private.Dial(ctx, l.Addr().String()); err == nil {
		b, err = l.Accept()
	}
	return a, b, err
}

// circuit is one relayed connection.
type circuit struct {
	dialled route
	ctx     context.Context
	end     func()
}

// packet is some bytes of a connection, or its end if there are none.
type packet struct {
	data []byte
	due  time.Time
}

// relay carries one direction of a circuit, in order. A close travels like bytes, and ends the circuit.
func (n *network) relay(c *circuit, r route, from, to net.Conn) {
	packets := make(chan packet, inTransit)
	n.relays.Go(func() {
		buffer := make([]byte, 4<<10)
		for size := -1; size != 0; {
			size, _ = from.Read(buffer) // memnet returns either bytes or an error
			l, _ := n.link(r)
			select {
			case packets <- packet{bytes.Clone(buffer[:size]), time.Now().Add(n.latency + l.delay)}:
			case <-c.ctx.Done():
				return
			}
		}
	})
	n.relays.Go(func() {
		defer c.end()
		for {
			select {
			case p := <-packets:
				if !sleep(c.ctx, time.Until(p.due)) || !n.pass(r, c.ctx.Done()) || len(p.data) == 0 {
					return
				}
				to.Write(p.data) // if the receiver has closed, the other direction says so
			case <-c.ctx.Done():
				return
			}
		}
	})
}

// sleep reports false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
