package conn

import (
	"cmp"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// holding is what a client holds of a delivery. The connection's lock guards it.
type holding struct {
	// The fields of two lists lie apart, since every subscription pays for padding.
	sent, held           uint64
	at, lacks            int64
	sentEmpty, heldEmpty bool
	unconfirmed, settled bool // the second says that no response can overtake the last push
	oversized, starved   bool // the last push was not sent for that reason
	early                bool // the last push was dated before the connection
}

// lacksSince keeps the connection's count in step, by which a search for consumers that are behind passes over most connections.
func (d *delivery) lacksSince(since time.Time) {
	if d.holding.lacks != 0 {
		d.conn.lacking--
	}
	if d.holding.lacks = 0; !since.IsZero() && !d.gone {
		d.holding.lacks = since.UnixNano()
		d.conn.lacking++
	}
}

// took records that the client has a list. It still lacks the changes from since on, unless that is zero.
func (d *delivery) took(l consumers.List, now, since time.Time) {
	d.holding.held, d.holding.heldEmpty, d.holding.at = l.Revision, l.Empty, now.UnixNano()
	d.lacksSince(since)
}

// Returned records that the response to a subscription has the list of a service, which is nil if it does not exist.
func (c *Conn) Returned(key registry.ServiceKey, clusters string, service *registry.Service) {
	kept := c.SDK().KeepsReturnedList
	c.returned(key, clusters, service, kept, kept || isQuiet(service, time.Now()))
}

// ReturnedEarly is Returned for a list that is dated before the connection, so that any client may ignore it.
func (c *Conn) ReturnedEarly(key registry.ServiceKey, clusters string, service *registry.Service) {
	c.returned(key, clusters, service, false, false)
}

// returned takes whether the client surely keeps the list, and whether it most likely has it one way or another.
func (c *Conn) returned(key registry.ServiceKey, clusters string, service *registry.Service, kept, has bool) {
	now, list := time.Now(), consumers.ListOf(service)
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, v := c.subs.find(key, clusters); v != nil && (v.holding.at == 0 || v.holding.held < list.Revision) {
		v.took(list, now, v.since)
		v.holding.unconfirmed = !kept
		v.holding.settled = false
		v.redundant = has && v.holding.sent == 0 // a push may overtake the response
	}
	c.forgetUnserved(key, clusters)
	if known := c.table.opts.Consumers; known.HasDenials() {
		info, _ := c.Info()
		known.Allow(c.consumer(info, key, clusters))
	}
}

// Denied records a subscription that was refused for its credentials.
func (c *Conn) Denied(key registry.ServiceKey) {
	info, _ := c.Info()
	c.table.opts.Consumers.Deny(c.consumer(info, key, ""))
}

// Unserved records a subscription that was refused for lack of memory, so that the client keeps the list that it has.
func (c *Conn) Unserved(key registry.ServiceKey, clusters string, holds consumers.List) {
	info, _ := c.Info()
	now := time.Now().UnixNano()
	left := consumers.Consumer{Identity: c.consumer(info, key, clusters), Why: consumers.Refused, Opened: c.openedAt(), Left: now, Dial: info.dial}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return
	}
	c.unserved = cmp.Or(c.unserved, new(consumers.Link))
	var link *consumers.Link // Java and Python repeat the request for as long as they want the list
	if c.SDK().RedoesInRounds {
		link = c.unserved
	}
	if left.Holds.List = holds; holds == (consumers.List{}) {
		left.Lacks = now
	} else {
		left.Holds.At = now
	}
	c.table.opts.Consumers.Left(left, link)
}

// forgetUnserved needs mu.
func (c *Conn) forgetUnserved(key registry.ServiceKey, clusters string) {
	if c.unserved != nil {
		info, _ := c.Info()
		c.table.opts.Consumers.Forget(c.consumer(info, key, clusters))
	}
}

func (c *Conn) consumer(info Info, key registry.ServiceKey, clusters string) consumers.Identity {
	return consumers.Identity{
		Protocol: consumers.GRPC, Service: key, Clusters: clusters, Addr: c.addr, Agent: info.Version, App: c.shownApp(info),
		ClientIP: info.ClientIP, Connection: c.id,
	}
}

// describe needs mu.
func (c *Conn) describe(info Info, v *view) consumers.Consumer {
	h := &v.holding
	out := consumers.Consumer{
		Identity: c.consumer(info, v.sub.key, v.clusters), Why: consumers.Unacknowledged, Unconfirmed: h.unconfirmed, Dial: info.dial,
		Holds: consumers.Sighting{List: consumers.List{Revision: h.held, Empty: h.heldEmpty}, At: h.at},
		Lacks: h.lacks, Opened: c.openedAt(), Heard: c.active.Load(), Sent: max(h.sent, h.held), PushMissed: v.misses > 0,
	}
	switch {
	case h.oversized:
		out.Why = consumers.Oversized
	case h.starved:
		out.Why = consumers.Refused
	case v.id == "" && v.misses == 0 && (v.postponed || v.waiting):
		out.Why = consumers.Postponed
	}
	out.MayHaveDropped = h.unconfirmed && (h.early || c.state.Arrival.GaveUp())
	return out
}

// remember keeps the subscriptions of a connection that ends while its client may still use their lists. It needs mu.
func (c *Conn) remember() {
	info, _ := c.Info()
	left := time.Now()
	if ago, asked := c.AskedToMove(); asked { // SDKs open the new connection first
		left = left.Add(-ago)
	}
	for _, sub := range c.subs {
		for _, v := range sub.views {
			consumer := c.describe(info, v)
			consumer.Why, consumer.Left = consumers.Disconnected, left.UnixNano()
			consumer.Exited = c.state.Exited.Load()
			c.table.opts.Consumers.Left(consumer, nil)
		}
	}
}

// rememberClosed keeps what a client held that seems to have exited, in case it connects again. It needs mu.
func (c *Conn) rememberClosed() {
	info, _ := c.Info()
	held := make([]consumers.Subscription, 0, c.views)
	for _, sub := range c.subs {
		for _, v := range sub.views {
			was := c.describe(info, v)
			held = append(held, consumers.Subscription{Subject: consumers.Subject{Service: v.sub.key, Clusters: v.clusters}, Holds: was.Holds.List, Sent: was.Sent})
		}
	}
	client := consumers.Consumer{Identity: c.consumer(info, registry.ServiceKey{}, ""), Opened: c.openedAt(), Heard: c.active.Load(), Dial: info.dial}
	client.Reset = c.socket.WasReset()
	client.Exited = c.state.Exited.Load()
	c.table.opts.Consumers.Closed(client, held)
}

// Abandoned reports whether the transport has ended the connection, as it does when the client responds to no ping.
func (c *Conn) Abandoned() bool { return c.socket.Abandoned() }

// Consumers calls visit for each subscription that a query selects. visit must not block or call a connection.
func (r Roster) Consumers(q *consumers.Query, visit func(consumers.Consumer)) {
	if len(q.Services) == 0 || q.Connection != "" {
		for _, c := range r.selected(q.Connection) {
			c.eachConsumer(q, visit)
		}
		return
	}
	var views []*view
	for _, key := range q.Services {
		views = r.Table.demand.appendViews(views[:0], key)
		for _, v := range views {
			v.conn.mu.Lock()
			v.visit(q, visit)
			v.conn.mu.Unlock()
		}
	}
}

// ConsumersOf is Consumers for the connections that it admits by an identity without a service. It calls both functions without a lock.
func (r Roster) ConsumersOf(admits func(*consumers.Identity) bool, q *consumers.Query, visit func(consumers.Consumer)) {
	var id consumers.Identity
	var found []consumers.Consumer
	collect := func(one consumers.Consumer) { found = append(found, one) }
	for _, c := range r.selected(q.Connection) {
		info, _ := c.Info()
		id = c.consumer(info, registry.ServiceKey{}, "")
		if !admits(&id) {
			continue
		}
		found = found[:0]
		c.eachConsumer(q, collect)
		for _, one := range found {
			visit(one)
		}
	}
}

// Naming calls visit for each connection that can subscribe and was opened from a time on. InUse counts only subscriptions.
func (r Roster) Naming(since int64, visit func(opened consumers.Sign)) {
	for _, c := range r.Table.All() {
		if c.opened.UnixNano() < since {
			continue
		}
		info, _ := c.Info()
		opened := c.openedAt()
		if info.Module != ModuleNaming || opened < since {
			continue
		}
		c.mu.Lock()
		subscribes := c.views > 0
		c.mu.Unlock()
		id := c.consumer(info, registry.ServiceKey{}, "")
		visit(consumers.Sign{Process: id.Process(), App: id.App, Connection: c.id, At: opened, InUse: subscribes, Heard: c.active.Load()})
	}
}

// FromDisk calls visit for each connection that can subscribe, and whose SDK may use lists from its disk. The namespace is that
// of its set-up, or "" if the SDK does not tell it.
func (r Roster) FromDisk(visit func(connection, namespace string)) {
	for _, c := range r.Table.All() {
		switch traits, info := c.SDK(), c.info.Load(); {
		case !traits.StartsFromDisk, info.Module != ModuleNaming:
		case traits.OmitsNamespace:
			visit(c.id, "")
		default:
			visit(c.id, cmp.Or(info.namespace, registry.DefaultNamespace))
		}
	}
}

func (c *Conn) eachConsumer(q *consumers.Query, visit func(consumers.Consumer)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if q.LackingSince != 0 && c.lacking == 0 {
		return
	}
	for key, sub := range c.subs {
		if !q.Wants(key) {
			continue
		}
		for _, v := range sub.views {
			v.visit(q, visit)
		}
	}
}

// visit passes over a view that has ended. It needs mu.
func (v *view) visit(q *consumers.Query, visit func(consumers.Consumer)) {
	if v.gone || q.Recent(v.holding.lacks) {
		return
	}
	info, _ := v.conn.Info()
	visit(v.conn.describe(info, v))
}

// openedAt is when the connection was opened, in nanoseconds since 1970. If the clock has been set back past that, it counts
// back from now. With a date in the future, no later connection could stand for this one.
func (c *Conn) openedAt() int64 {
	now := time.Now()
	if at := c.opened.UnixNano(); at <= now.UnixNano() {
		return at
	}
	return now.UnixNano() - int64(now.Sub(c.opened))
}
