package rebalance

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

const (
	// Topic is the peer query that Answer serves.
	Topic = "rebalance"
	// peerTimeout bounds the wait for other nodes.
	peerTimeout = time.Second
)

// question goes to all nodes. Each carries out its part, then says how it stands.
type question struct {
	Shed map[string]report.Shed `json:",omitempty"` // by node
	Stop bool                   `json:",omitempty"`
}

type response struct {
	Load  report.Load
	Asked int
	Last  *apiv1.Rebalance `json:",omitempty"` // the last run that the node began
}

// Answer serves another node's question. It fails on malformed JSON.
func (b *Balancer) Answer(_ context.Context, text []byte) ([]byte, error) {
	return gather.Answer(text, "decode a question about rebalancing", b.respond)
}

func (b *Balancer) respond(q question) (r response) {
	if b.port != nil {
		if order, found := q.Shed[b.cluster.ID()]; found {
			r.Asked = b.port.ShedTo(order)
		}
		r.Load = b.port.Load()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.last != nil {
		if q.Stop && b.last.running() {
			b.last.status.State = apiv1.RebalanceStopped
		}
		r.Last = new(b.last.status)
	}
	return r
}

// askAll returns the responses by node, this one included. A malformed one counts as none.
func (b *Balancer) askAll(ctx context.Context, q question) map[string]response {
	own := b.respond(q)
	all := gather.Others[response](ctx, b.cluster.QueryPeers, Topic, q, peerTimeout)
	all[b.cluster.ID()] = own
	return all
}

// Loads returns the loads of the nodes that respond within a second, by id.
func (b *Balancer) Loads(ctx context.Context) map[string]report.Load {
	loads := map[string]report.Load{}
	for id, r := range b.askAll(ctx, question{}) {
		loads[id] = r.Load
	}
	return loads
}

// Status returns the run with that id, or for the empty id the newest, whichever node began it.
// A node remembers only its last run.
func (b *Balancer) Status(ctx context.Context, id string) apiv1.Rebalance {
	return newest(b.askAll(ctx, question{}), id)
}

// Stop ends the runs of all nodes and returns the newest.
func (b *Balancer) Stop(ctx context.Context) apiv1.Rebalance {
	return newest(b.askAll(ctx, question{Stop: true}), "")
}

func newest(all map[string]response, id string) apiv1.Rebalance {
	found := apiv1.Rebalance{State: apiv1.RebalanceNone, Nodes: []apiv1.NodeShare{}}
	for _, r := range all {
		if r.Last != nil && (id == "" || id == r.Last.ID) && r.Last.StartedAt.After(found.StartedAt) {
			found = *r.Last
		}
	}
	return found
}
