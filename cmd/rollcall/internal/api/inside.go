package api

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Outside reports whether the cluster goes on without a node, whose view of it is then misleading.
func Outside(s apiv1.Status) bool { return s.Condition == "removed" || s.Condition == "left_behind" }

// How well a node can tell how the cluster is.
const (
	viewOutside    = iota
	viewLeaderless // the majority is lost, or only this node is cut off or has a wrong secret
	viewWithLeader
)

func view(s apiv1.Status) int {
	switch {
	case Outside(s):
		return viewOutside
	case s.Leader == "":
		return viewLeaderless
	}
	return viewWithLeader
}

// tellsMore reports whether next has the better view. The leader of another cluster must not hide a lost majority.
func tellsMore(next, current apiv1.Status) bool {
	foreign := !Outside(current) && current.ClusterID != "" && current.ClusterID != next.ClusterID
	return view(next) > view(current) && !foreign
}

// WhyPassed says in a sentence why Status passed over a node.
func WhyPassed(s apiv1.Status) string {
	if s.Ready {
		return s.ID + " knows no leader"
	}
	return s.ID + " is not ready: " + s.NotReady
}

// Status returns the status of the first node with the best view, to which later requests then go, and
// those of the nodes that it passed over.
func (c *Client) Status(ctx context.Context) (status apiv1.Status, passed []apiv1.Status, err error) {
	began := int(c.first.Load())
	r := Request{Path: Path("status"), Local: true}
	if err := c.Do(ctx, r, &status); err != nil {
		return status, nil, err
	}
	after := func(node int) int { return (node + 1) % len(c.bases) }
	asked := []apiv1.Status{status}
	for node := after(int(c.first.Load())); node != began && view(status) != viewWithLeader; node = after(node) {
		var next apiv1.Status
		if c.only(node).Do(ctx, r, &next) != nil {
			continue // an address that fails must not cost the status at hand
		}
		if tellsMore(next, status) {
			status = next
			passed = asked
			c.first.Store(int64(node))
		}
		if !slices.ContainsFunc(asked, func(s apiv1.Status) bool { return s.ID == next.ID }) {
			asked = append(asked, next)
		}
	}
	return status, passed, ctx.Err()
}

// only returns a client that tries one node once, in that node's share of the timeout.
func (c *Client) only(node int) *Client {
	single := &Client{cfg: c.cfg, agent: c.agent, bases: c.bases[node : node+1], http: c.http}
	single.cfg.Timeout = c.share(c.cfg.Timeout)
	single.StopWaiting()
	return single
}
