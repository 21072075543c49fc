// Package retry decides when a test helper may repeat a request that a node could not serve:
// only when the Raft term changed or the test injected a fault. Any other 503 is a defect of the
// node, and the helper must report it. It is for tests only.
package retry

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// pause is the time between two attempts.
const pause = 5 * time.Millisecond

// Epoch changes whenever a node has a reason to be unavailable.
type Epoch struct {
	// Term is the node's Raft term.
	Term uint64
	// Faults counts what the test did to the cluster: stops, starts, signals and link changes.
	Faults uint64
}

// Node is what a Policy observes. Its methods must be safe for concurrent use.
type Node interface {
	Epoch() Epoch
	// Faulty reports whether a fault that the test injected is still in effect.
	Faulty() bool
	// HasLeader reports whether a leader that a majority confirms responds to this node.
	HasLeader(ctx context.Context) bool
}

// Policy repeats requests to one node. An election or a fault permits retries until the node
// next accepts a write. It is safe for concurrent use.
type Policy struct {
	node    Node
	settled atomic.Pointer[Epoch] // in which the node last accepted a write; never nil
}

// New returns the policy for a node.
func New(node Node) *Policy {
	p := &Policy{node: node}
	p.settled.Store(&Epoch{})
	return p
}

// Settle declares that the elections and faults so far are over, as after a cluster's formation.
func (p *Policy) Settle() { p.settled.Store(new(p.node.Epoch())) }

// Do calls send, which returns an HTTP status. It repeats the call for up to wait.Patience while
// the status is 503 or 504 and there is a reason for that. The caller judges the last response.
func (p *Policy) Do(method string, send func() (status int)) {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Patience)
	defer cancel()
	settled := *p.settled.Load()
	for {
		epoch, status := p.node.Epoch(), send()
		if status == http.StatusOK && method != http.MethodGet { // reads succeed without a leader
			p.settled.Store(&epoch)
		}
		unavailable := status == http.StatusServiceUnavailable || status == http.StatusGatewayTimeout
		if !unavailable || ctx.Err() != nil || !p.disturbedSince(ctx, settled) {
			return
		}
		time.Sleep(pause)
	}
}

// disturbedSince reports whether there was an election or a fault since an epoch. A leader steps
// down before the term rises, so the term is final only once the node has a leader again.
func (p *Policy) disturbedSince(ctx context.Context, settled Epoch) bool {
	disturbed := func() bool { return p.node.Faulty() || p.node.Epoch() != settled }
	for !disturbed() && ctx.Err() == nil && !p.node.HasLeader(ctx) {
		time.Sleep(pause)
	}
	return disturbed()
}
