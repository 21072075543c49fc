package conn

import (
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/registry"
)

// settle is the delay of the push that follows every subscription. The Java SDK needs that push:
// after a reconnect it discards the response and does not poll. An earlier push does not replace
// it, since it may overtake the response and be overwritten by it in the client's cache.
const settle = 500 * time.Millisecond

// headStart is how long the response to a subscription has before a push may follow it. The Go SDK
// handles both at once, and may call the application back with the older list last. A repeat does
// not repair that, since it drops a list that is not newer than its cache.
const headStart = 100 * time.Millisecond

// subscription is a service that the client hears of. The connection's lock guards it.
type subscription struct {
	key    registry.ServiceKey
	views  []*view
	cancel func() // nil until the subscription is made
}

// view is one list of clusters under which the client files a service; clients with lists
// of clusters have several for one service.
type view struct {
	sub      *subscription
	clusters string
	// told is the change stamp of the newest list that the client was given.
	told     int64
	answered time.Time // when the subscription was answered
	again    bool      // to be sent whatever was told
	queued   bool
	held     bool      // queued once the response has had its head start
	since    time.Time // the oldest change that waits
	id       string    // of the newest push, while its acknowledgement is awaited
	misses   int       // pushes in a row that were not acknowledged
	gone     bool      // no longer subscribed to
}

// Subscribe adds a service in a list of clusters to what the client hears of. told is the
// service as the client is about to be answered, nil for an unknown one: what changed since
// is pushed after headStart, and the present list after half a second in any case. The error, an
// ErrInvalid, says that the connection has too many. The strings are copied.
func (c *Conn) Subscribe(key registry.ServiceKey, clusters string, told *registry.Service) error {
	stamp := c.table.stamp(told)
	c.mu.Lock()
	if c.ended {
		c.mu.Unlock()
		return ErrEnded
	}
	sub, v := c.subs.find(key, clusters)
	if v == nil {
		if c.views >= c.table.opts.MaxSubscriptions {
			c.mu.Unlock()
			return registry.Invalid("serviceName", key.String(), "the connection has too many subscriptions")
		}
		sub, v = c.add(sub, key, clusters)
	}
	v.answered = time.Now()
	v.told = max(v.told, stamp)
	c.repeat(v, v.answered.Add(settle))
	fresh := sub.cancel == nil
	c.mu.Unlock()
	if fresh {
		c.listen(sub)
	}
	// A change between the caller's look at the service and the moment at which it was
	// listened for was told to nobody.
	if c.table.opts.State.Service(key) != told {
		c.due(sub, time.Now())
	}
	return nil
}

// subscriptions are those of a connection by service.
type subscriptions map[registry.ServiceKey]*subscription

// find is what the client has of a service; both may be nil.
func (s subscriptions) find(key registry.ServiceKey, clusters string) (*subscription, *view) {
	sub := s[key]
	if sub == nil {
		return nil, nil
	}
	for _, v := range sub.views {
		if v.clusters == clusters {
			return sub, v
		}
	}
	return sub, nil
}

// add needs mu.
func (c *Conn) add(sub *subscription, key registry.ServiceKey, clusters string) (*subscription, *view) {
	if sub == nil {
		key = registry.ServiceKey{Namespace: strings.Clone(key.Namespace), Grouped: strings.Clone(key.Grouped)}
		sub = &subscription{key: key}
		if c.subs == nil {
			c.subs = make(subscriptions)
		}
		c.subs[key] = sub
	}
	v := &view{sub: sub, clusters: strings.Clone(clusters)}
	sub.views = append(sub.views, v)
	c.views++
	c.table.subscriptions.Add(1)
	return sub, v
}

// listen has the subscription hear of changes. Two calls may do it at a time: one is undone.
func (c *Conn) listen(sub *subscription) {
	cancel := c.table.opts.Pushes.Subscribe(sub.key, func(since time.Time) { c.due(sub, since) })
	c.mu.Lock()
	keep := !c.ended && sub.cancel == nil && len(sub.views) > 0
	if keep {
		sub.cancel = cancel
	}
	c.mu.Unlock()
	if !keep {
		cancel()
	}
}

// Unsubscribe ends a subscription: in the list of clusters that it was made with, or all
// of the service's when there is none with that list, as Nacos keeps one for each service.
func (c *Conn) Unsubscribe(key registry.ServiceKey, clusters string) {
	c.mu.Lock()
	sub, v := c.subs.find(key, clusters)
	if sub == nil {
		c.mu.Unlock()
		return
	}
	kept := sub.views[:0:0]
	for _, other := range sub.views {
		if v == nil || other == v {
			other.gone = true
			delete(c.later, other)
			delete(c.acks, other.id)
			continue
		}
		kept = append(kept, other)
	}
	c.table.subscriptions.Add(int64(len(kept) - len(sub.views)))
	c.views -= len(sub.views) - len(kept)
	sub.views = kept
	var cancel func()
	if len(kept) == 0 {
		delete(c.subs, sub.key)
		cancel = sub.cancel
	}
	c.mu.Unlock()
	if cancel != nil {
		cancel()
	}
}

// due queues all lists of a subscription.
func (c *Conn) due(sub *subscription, since time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return
	}
	for _, v := range sub.views {
		if v.since.IsZero() || since.Before(v.since) {
			v.since = since
		}
		if wait := headStart - time.Since(v.answered); wait <= 0 {
			c.queue(v)
		} else if !v.held {
			v.held = true
			time.AfterFunc(wait, func() { c.release(v) })
		}
	}
}

func (c *Conn) release(v *view) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v.held = false; !c.ended {
		c.queue(v)
	}
}

// queue needs mu.
func (c *Conn) queue(v *view) {
	if !v.queued {
		v.queued = true
		c.dirty = append(c.dirty, v)
	}
	c.wake()
}

// list is the push of a view, nil when the client has the present list.
func (c *Conn) list(v *view) (*payload.Payload, *awaited) {
	key := v.sub.key
	s := c.table.Present(key)
	now := time.Now()
	c.mu.Lock()
	if c.ended || v.gone || !v.again && s.Stamp <= v.told {
		c.mu.Unlock()
		return nil, nil
	}
	id := c.newID()
	delete(c.acks, v.id)
	delete(c.later, v)
	wait := &awaited{view: v}
	v.id, v.again, v.told = id, false, max(v.told, s.Stamp)
	c.await(id, wait)
	if now.Sub(v.answered) < settle {
		c.repeat(v, v.answered.Add(settle))
	}
	c.since = now
	c.mu.Unlock()
	return message.Notify(id, key, c.table.opts.Lists.List(s, message.View{Clusters: v.clusters})), wait
}

// repeat has a view sent again at a time. It needs mu.
func (c *Conn) repeat(v *view, at time.Time) {
	if c.later == nil {
		c.later = make(map[*view]time.Time)
	}
	c.later[v] = at
	c.table.watch(c)
}
