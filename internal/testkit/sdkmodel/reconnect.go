package sdkmodel

import (
	"errors"
	"math/rand/v2"
	"net"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// nodeOrder yields the node of each attempt.
type nodeOrder struct {
	count, next int
	random      *rand.Rand // nil takes the nodes in turn
	round       []int
}

func newNodeOrder(count, seed int, shuffled bool) nodeOrder {
	o := nodeOrder{count: count, next: seed % count}
	if shuffled {
		o.next, o.random = 0, rand.New(rand.NewPCG(uint64(seed), 0))
	}
	return o
}

func (o *nodeOrder) take() int {
	at := o.next
	o.next = (at + 1) % o.count
	if o.random == nil {
		return at
	}
	if at == 0 {
		o.round = o.random.Perm(o.count)
	}
	return o.round[at]
}

// connect makes one attempt at a node. The last connection is closed only once there is a new one.
func (c *client) connect(node int) bool {
	conn, err := c.dial(node)
	if err != nil {
		c.Observer.Failed(Connecting, err)
		return false
	}
	clock.Sleep(c.ctx, c.SDK.setupPause)
	if last, _ := c.current(); last != nil {
		last.Close()
	}
	c.use(&link{conn, node})
	return true
}

func (c *client) dial(node int) (*light.Light, error) {
	pushed := func(kind string, body []byte) { c.pushed(node, kind, body) }
	for end := time.Now().Add(connectTimeout); ; {
		conn, err := light.Dial(c.ctx, light.LightOptions{
			Addr: c.Nodes[node], Module: c.module, Version: c.SDK.version, Application: c.Application,
			Source: c.Source, Reports: c.Reports, Timeout: time.Until(end), Pushed: pushed, Ack: c.SDK.ack, Token: c.login.current,
		})
		if err == nil || c.SDK.redialAfter == 0 || errors.Is(err, light.ErrRefused) ||
			!clock.Sleep(c.ctx, min(c.SDK.redialAfter, time.Until(end))) || !time.Now().Before(end) {
			return conn, err
		}
	}
}

func (c *client) pushed(node int, kind string, body []byte) {
	if c.SDK.pushesDelayChecks {
		c.touch()
	}
	if kind != resetRequest {
		c.pushes(node, kind, body)
	} else if _, usable := c.current(); usable && !c.SDK.ignoresMoves {
		c.ask(c.moveTo(string(light.Field(body, "serverIp"))))
	}
}

const anyNode = -1

// change asks keep for another connection.
type change struct {
	// checkFirst keeps the present one if it passes a health check.
	checkFirst bool
	node       int
}

// moveTo ignores the port of a request to move, as the SDKs do: it takes the first node on that host.
func (c *client) moveTo(host string) change {
	return change{checkFirst: host == "" && c.SDK.movesOnlyToTarget, node: c.nodeOn(host)}
}

func (c *client) ask(ch change) {
	select {
	case c.switches <- ch:
	default:
	}
}

func (c *client) use(l *link) {
	c.mu.Lock()
	c.link, c.usable = l, true
	c.mu.Unlock()
	c.wake()
}

func (c *client) wake() {
	select {
	case c.renewed <- struct{}{}:
	default:
	}
}

// doubt stops calls on a usable connection, and has keep replace it: at once, or only after a failed health check.
func (c *client) doubt(checkFirst bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.usable {
		c.usable = false
		c.ask(change{checkFirst, anyNode})
	}
}

// keep checks and replaces the connection until Close.
func (c *client) keep() {
	timer := time.NewTimer(keepAlive)
	defer timer.Stop()
	for ; ; timer.Reset(keepAlive) {
		l, _ := c.current()
		var ended <-chan struct{}
		if l != nil {
			ended = l.Done()
		}
		if c.ctx.Err() != nil {
			if l != nil {
				l.Close()
			}
			return
		}
		select {
		case <-c.ctx.Done():
		case <-ended:
			c.doubt(false)
			c.recover(l, <-c.switches) // holds one while the connection is not usable
		case ch := <-c.switches:
			c.recover(l, ch)
		case <-timer.C:
			if l != nil && c.idle() && !c.healthy(l) {
				c.mu.Lock()
				c.usable = false
				c.mu.Unlock()
				c.recover(l, change{node: anyNode}) // a doubt that a call has raised meanwhile waits for the new connection
			}
		}
	}
}

// recover ends a doubt about l, which is nil after a failed start, or follows a request to move.
func (c *client) recover(l *link, ch change) {
	if ch.checkFirst && c.healthy(l) {
		if c.SDK.redoEvery == 0 {
			l = &link{l.Light, l.node}
		}
		c.use(l)
		return
	}
	if _, moving := c.current(); l != nil && !moving && c.ctx.Err() == nil {
		c.Observer.Failed(Keeping, net.ErrClosed)
	}
	for attempt := 0; c.ctx.Err() == nil; attempt++ {
		node := ch.node
		if node == anyNode || attempt > 0 && !c.SDK.movesOnlyToTarget {
			node = c.order.take()
		}
		if c.connect(node) {
			return
		}
		pause := c.SDK.backOff(attempt, len(c.Nodes))
		if c.stillUsable() {
			pause = roundTrip
		}
		clock.Sleep(c.ctx, pause)
	}
}

// stillUsable is for a client that moves: it uses its connection until it has the next, unless that one ends.
func (c *client) stillUsable() bool {
	l, usable := c.current()
	if !usable {
		return false
	}
	select {
	case <-l.Done():
		c.doubt(false)
		return false
	default:
		return true
	}
}

func (c *client) idle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.active) >= keepAlive
}

// healthy makes a health check. Java's random pause of up to 0.5 s before it is left out.
func (c *client) healthy(l *link) bool {
	for range c.SDK.healthTries {
		_, err := l.CallWithin(healthTimeout, "HealthCheckRequest", []byte(`{"module":"internal"}`))
		if err == nil {
			return true
		}
		c.Observer.Failed(Checking, err)
		if refusal, is := errors.AsType[*light.Refusal](err); is {
			return c.SDK.healthyDespite3xx && refusal.Code/100 == 3
		}
	}
	return false
}
