// Package rebalance spreads gRPC connections over the nodes. A server cannot choose where a client
// goes, so a run works in rounds: it counts, has the fullest nodes ask some clients to move, and counts
// again. The node that takes the request carries the run out; it needs no leader and ends with that node.
// Between runs, each node moves the clients for whose subscriptions it has no memory.
//
// Balancer.Run is the only goroutine.
package rebalance

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Port is this node's gRPC port; see grpcapi.Server.
type Port interface {
	Load() report.Load
	ShedTo(report.Shed) int
	Move(ctx context.Context, id string, to report.Destination) bool
}

// Cluster is the part of raftnode.Node that is used here.
type Cluster interface {
	ID() string
	Members() []report.Member
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
}

// Balancer carries out one run at a time, and serves the runs of other nodes. It is safe for concurrent use.
type Balancer struct {
	cluster Cluster
	port    Port
	log     hclog.Logger
	wake    chan struct{}

	mu   sync.Mutex // guards last and all in it
	last *run
}

// New makes a Balancer. port is nil when the gRPC port is off.
func New(cluster Cluster, port Port, log hclog.Logger) *Balancer {
	return &Balancer{cluster: cluster, port: port, log: log, wake: make(chan struct{}, 1)}
}

// Start begins to spread the connections, in place of any run of this node. An invalid plan is
// refused with registry.ErrInvalid.
func (b *Balancer) Start(ctx context.Context, plan apiv1.RebalancePlan) (apiv1.Rebalance, error) {
	if plan.Rate < 1 || plan.Rate > apiv1.MaxRebalanceRate {
		return apiv1.Rebalance{}, registry.Invalid("rate", strconv.Itoa(plan.Rate), fmt.Sprint("must be from 1 to ", apiv1.MaxRebalanceRate))
	}
	if !(plan.Tolerance >= 0 && plan.Tolerance <= 1) {
		return apiv1.Rebalance{}, registry.Invalid("tolerance", fmt.Sprint(plan.Tolerance), "must be from 0 to 1")
	}
	loads := b.Loads(ctx)
	maps.DeleteFunc(loads, func(id string, l report.Load) bool {
		return !l.Accepting || len(plan.Nodes) > 0 && !slices.Contains(plan.Nodes, id)
	})
	for _, id := range plan.Nodes {
		if _, found := loads[id]; !found {
			return apiv1.Rebalance{}, registry.Invalid("nodes", id, "is not a member that is up, current and takes gRPC connections")
		}
	}
	r := newRun(b.cluster.ID(), plan, loads)
	for _, m := range b.cluster.Members() {
		if _, found := loads[m.ID]; !found && len(plan.Nodes) == 0 {
			r.status.LeftOut = append(r.status.LeftOut, m.ID)
		}
	}
	return b.begin(r), nil
}

// Reduce begins to move clients away from this node until keep are left, in place of any run of this node.
func (b *Balancer) Reduce(keep int, to report.Destination) apiv1.Rebalance {
	plan := apiv1.RebalancePlan{Rate: apiv1.DefaultRebalanceRate, Nodes: []string{b.cluster.ID()}}
	r := newRun(b.cluster.ID(), plan, map[string]report.Load{b.cluster.ID(): b.respond(question{}).Load})
	r.reduce = &report.Shed{Keep: keep, To: to}
	return b.begin(r)
}

// Move asks the client of one connection of this node to move, and reports whether it did.
func (b *Balancer) Move(ctx context.Context, id string, to report.Destination) bool {
	return b.port != nil && b.port.Move(ctx, id, to)
}

func (b *Balancer) begin(r *run) apiv1.Rebalance {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last = r
	select {
	case b.wake <- struct{}{}:
	default:
	}
	return r.status
}

// Run carries out what is begun until ctx ends, and returns its error.
func (b *Balancer) Run(ctx context.Context) error {
	relief := time.NewTimer(roundPause)
	defer relief.Stop()
	for {
		select {
		case <-relief.C:
			relief.Reset(b.relieve(ctx))
			continue
		case <-b.wake:
		case <-ctx.Done():
			return ctx.Err()
		}
		for b.round(ctx) {
			select {
			case <-time.After(roundPause):
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
}

// round makes one round of the present run, and reports whether that goes on.
func (b *Balancer) round(ctx context.Context) bool {
	loads := b.Loads(ctx)
	b.mu.Lock()
	r := b.last
	orders := r.step(loads)
	status := r.status
	b.mu.Unlock()
	if status.State != apiv1.RebalanceRunning {
		b.log.Info("rebalancing ended", "id", status.ID, "state", status.State, "asked", status.Asked)
		return false
	}
	responses := b.askAll(ctx, question{Shed: orders})
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, response := range responses {
		r.status.Asked += response.Asked
	}
	return true
}
