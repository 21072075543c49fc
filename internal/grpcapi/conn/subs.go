package conn

import (
	"cmp"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/stamps"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// settle is the delay of the push that follows every subscription. The Java SDK needs that push:
// after a reconnect it discards the response and does not poll. An earlier push does not replace
// it, since it may overtake the response and be overwritten by it in the client's cache.
const settle = 500 * time.Millisecond

// subscription is a service that the client hears of. The connection's lock guards it.
type subscription struct {
	key    registry.ServiceKey
	views  []*view
	cancel func() // nil until the subscription is made
}

// view is one list of clusters under which the client files a service; clients with lists
// of clusters have several for one service.
type view struct {
	delivery
	sub      *subscription
	clusters string
	starved  bool // the last push found no memory; only the writer uses it

	previous, next *view // of the same service; the demand's lock guards them
}

// render implements source.
func (v *view) render(newerThan int64) (m rendered, ok bool) {
	t := v.conn.table
	date := v.conn.state.Arrival.Date()
	s := t.Present(v.sub.key)
	if s.Stamp <= newerThan {
		return m, false
	}
	v.conn.pushing.Again(v.starved)
	list, deflated, err := t.opts.Lists.LendPushed(s, message.View{Clusters: v.clusters}, cmp.Or(v.conn.SDK().MaxMessage, math.MaxInt), v.conn.gzip, &v.conn.pushing)
	if v.starved = errors.Is(err, registry.ErrOverloaded); v.starved {
		return rendered{version: s.Stamp, starved: true}, true
	}
	// Of a list that is too large the client keeps what it has. The change after which it fits is pushed.
	return rendered{
		version: s.Stamp, shared: list, deflated: deflated,
		list: consumers.ListOf(s), stamp: date.Stamp(s), early: date.Early, oversized: err != nil,
	}, err == nil
}

// envelop implements source.
func (v *view) envelop(id string, m rendered) *payload.Payload {
	return stamps.Put(message.Notify(id, v.sub.key, m.shared), m.stamp)
}

// Subscribe adds a service in a list of clusters to what the client hears of. told is the
// service as the client is about to be answered, nil for an unknown one: what changed since
// is pushed after headStart, and the present list after half a second in any case. The error is an
// ErrInvalid if the connection has too many, or that of Reserve. The strings are copied.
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
		if err := c.reserve(viewBytes(key, clusters)); err != nil {
			c.mu.Unlock()
			c.refusals.Short(viewBytes(key, clusters))
			return err
		}
		sub, v = c.add(sub, key, clusters, told)
	}
	v.told = max(v.told, stamp)
	v.redundant = false
	c.hold(&v.delivery)
	c.repeatFrom(&v.delivery, time.Now().Add(settle))
	fresh := sub.cancel == nil
	c.mu.Unlock()
	if fresh {
		c.listen(sub)
	}
	// A change between the caller's look at the service and the moment at which it was
	// listened for was told to nobody.
	if c.table.opts.State.Service(key).Served() != told {
		c.due(sub, time.Now(), notify.NoLeeway)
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
func (c *Conn) add(sub *subscription, key registry.ServiceKey, clusters string, told *registry.Service) (*subscription, *view) {
	if sub == nil {
		key = ownKey(key, told)
		sub = &subscription{key: key}
		if c.subs == nil {
			c.subs = make(subscriptions)
		}
		c.subs[key] = sub
	}
	v := &view{sub: sub, clusters: strings.Clone(clusters)}
	c.begin(&v.delivery, v, sub.key)
	v.lacksSince(time.Now())
	sub.views = append(sub.views, v)
	c.views++
	c.table.subscriptions.Add(1)
	c.table.demand.add(v)
	return sub, v
}

// ownKey is a key that shares no memory with a request. The subscribers of a known service all take its texts.
func ownKey(key registry.ServiceKey, told *registry.Service) registry.ServiceKey {
	if told != nil && told.Key == key {
		return told.Key
	}
	return registry.ServiceKey{Namespace: strings.Clone(key.Namespace), Grouped: strings.Clone(key.Grouped)}
}

// endView needs mu.
func (c *Conn) endView(v *view) {
	c.end(&v.delivery)
	c.table.demand.remove(v)
}

// listen has the subscription hear of changes. Two calls may do it at a time: one is undone.
func (c *Conn) listen(sub *subscription) {
	cancel := c.table.opts.Pushes.Follow(sub.key, func(since time.Time, leeway notify.Leeway) { c.due(sub, since, leeway) })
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
	c.forgetUnserved(key, clusters)
	sub, v := c.subs.find(key, clusters)
	if sub == nil {
		c.mu.Unlock()
		return
	}
	kept := sub.views[:0:0]
	for _, other := range sub.views {
		if v == nil || other == v {
			c.endView(other)
			c.kept.Give(viewBytes(key, other.clusters))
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

// due queues all lists of a subscription. On a busy node new instances wait.
func (c *Conn) due(sub *subscription, since time.Time, leeway notify.Leeway) {
	waits := leeway != notify.NoLeeway && c.table.busy()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, v := range sub.views {
		if waits {
			v.noteChange(since)
			c.postpone(&v.delivery, leeway)
		} else {
			c.changed(&v.delivery, since)
		}
	}
}
