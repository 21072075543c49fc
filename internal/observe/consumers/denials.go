package consumers

import (
	"net/netip"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// denialBytes bounds the denials. They have a memory of their own, since anybody can cause them.
const denialBytes = 1 << 20

// denied is the same for all connections of a client.
func (id Identity) denied() Identity {
	id.Addr, id.Connection, id.Clusters = netip.AddrPortFrom(id.Addr.Addr(), 0), "", ""
	if id.Protocol == UDP {
		id.Protocol = HTTP
	}
	return id
}

// Deny records that a client was refused a list for its credentials. A poller that has had one stays known while it asks.
func (m *Memory) Deny(id Identity) {
	if m == nil {
		return
	}
	if e, s := m.lock(&id, false); e != nil {
		e.asked(m.keep)
		s.mu.Unlock()
	}
	id = id.denied()
	id.ClientIP = id.ClientIP[:min(len(id.ClientIP), maxText)]
	if e, s := m.denials.lock(&id, true); e != nil {
		defer s.mu.Unlock()
		e.Why = Denied
	}
}

// HasDenials reports whether Allow can have an effect.
func (m *Memory) HasDenials() bool { return m != nil && m.denials.bytes.Load() > 0 }

// Allow undoes Deny.
func (m *Memory) Allow(id Identity) {
	if m.HasDenials() {
		m.denials.Forget(id.denied())
	}
}

// EachDenied is Each for the clients that Deny has lately recorded.
func (m *Memory) EachDenied(visit func(Consumer)) {
	m.denials.Each(&Query{SubscriberQuery: notify.SubscriberQuery{AllNamespaces: true}}, visit)
}

// Denied lists those of them that a query selects.
func (m *Memory) Denied(q *Query) (found []Consumer) {
	m.denials.Each(q, func(c Consumer) { found = append(found, c) })
	return found
}

// withDenials marks the consumers that have been refused since their last list, and adds the clients that are only known as refused.
func withDenials(merged, denials []Consumer) []Consumer {
	if len(denials) == 0 {
		return merged
	}
	last, known := map[Identity]Consumer{}, map[Identity]bool{}
	for _, d := range denials {
		if d.Heard > last[d.Identity].Heard {
			last[d.Identity] = d
		}
	}
	for i := range merged {
		c := &merged[i]
		id := c.denied()
		known[id] = true
		if at := last[id].Heard; !c.Connected() && at >= max(c.Holds.At, c.Left, 1) {
			c.Why, c.Heard = Denied, max(c.Heard, at)
		}
	}
	for id, d := range last {
		if !known[id] {
			d.OnlyDenied = true
			merged = append(merged, d)
		}
	}
	return merged
}
