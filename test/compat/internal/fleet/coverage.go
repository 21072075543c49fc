package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// soonAfter is how close to the loss of its node a deregistration must start to count as made during it.
const soonAfter = 2 * time.Second

// coverage counts the situations that a run exists for. A run without one of them proves too little.
type coverage struct {
	calls, unknown int
	whileAway      int // changes acknowledged while a Java gRPC consumer was reconnecting
	drains         int // of gRPC instances
	afterLoss      int // deregistrations just after the provider's node went down
}

func covered(h *history) (c coverage) {
	for _, in := range h.Instances {
		for _, call := range in.Calls {
			if !call.Acked {
				c.unknown++
				continue
			}
			c.calls++
			if h.reconnecting("java-2-consumer", call.To) || h.reconnecting("java-3-consumer", call.To) {
				c.whileAway++
			}
			if call.Enabled != nil && !*call.Enabled && !in.Heartbeats {
				c.drains++
			}
		}
		if slices.ContainsFunc(in.Calls, func(c judge.Call) bool { return c.Op == judge.Deregister && h.justLostNode(in.Provider, c.From) }) {
			c.afterLoss++
		}
	}
	return c
}

// reconnecting reports whether a consumer had subscribed before t and had no subscribed connection at t.
func (h *history) reconnecting(consumer string, t time.Time) (away bool) {
	for _, l := range h.Links[consumer] {
		if !l.Subscribed.IsZero() && l.Subscribed.Before(t) {
			away = l.EndedBy != "" && l.Ended.Before(t)
		}
	}
	return away
}

func (h *history) justLostNode(provider string, t time.Time) bool {
	return slices.ContainsFunc(h.Faults, func(f faultEntry) bool {
		soon := judge.Span{From: f.From, To: f.From.Add(soonAfter)}
		return f.Effect == nodeDown && soon.Contains(t) && slices.ContainsFunc(h.Links[provider], func(l gate.Link) bool {
			return l.Node == f.Node && len(l.Sent) > 0 && f.Contains(l.Ended) && l.Opened.Before(f.From)
		})
	})
}

func (c coverage) complete() bool { return c.whileAway > 0 && c.drains > 0 && c.afterLoss > 0 }

func (c coverage) String() string {
	return fmt.Sprintf("%d calls acknowledged, %d with unknown outcome; %d while a Java consumer reconnected, %d drains of gRPC instances, "+
		"%d deregistrations just after the loss of the provider's node", c.calls, c.unknown, c.whileAway, c.drains, c.afterLoss)
}
