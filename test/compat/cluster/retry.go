package cluster

import (
	"context"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/internal/testkit/retry"
)

// Retry makes an attempt at a call, which reports whether it failed. It repeats a failed one only if the
// Raft term changed since the cluster last took a write through Retry, or since Settle.
func (c *Cluster) Retry(write bool, attempt func() (failed bool)) {
	method := http.MethodGet
	if write {
		method = http.MethodPost
	}
	c.retries.Do(method, func() int {
		if attempt() {
			return http.StatusServiceUnavailable
		}
		return http.StatusOK
	})
}

// Retry is that of the node's cluster.
func (n *Node) Retry(write bool, attempt func() (failed bool)) { n.cluster.Retry(write, attempt) }

// Settle declares that the elections so far justify no repeat.
func (c *Cluster) Settle() { c.retries.Settle() }

// observed is a Cluster as its retry policy sees it. It reports no faults: one that makes calls fail changes
// the term, or else the test that made it expects the failure.
type observed struct{ c *Cluster }

func (o observed) Faulty() bool { return false }

// Epoch has the term of the first node that responds.
func (o observed) Epoch() retry.Epoch {
	for _, n := range o.c.Nodes {
		if s, err := n.Status(); err == nil {
			return retry.Epoch{Term: s.Term}
		}
	}
	return retry.Epoch{}
}

func (o observed) HasLeader(context.Context) bool {
	return slices.ContainsFunc(o.c.Nodes, func(n *Node) bool { return n.CatchUp() == nil })
}
