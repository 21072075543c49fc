// Package checks tells any node what only the leader knows of health checks: which leases have had no heartbeat
// since it granted them, and how the latest probes ended. Nothing here is replicated. It starts no goroutines.
package checks

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/health/probe"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// The topics under which nodes ask the leader.
const (
	TopicUnheard = "unheard leases"
	TopicProbes  = "last probes"
)

const (
	// timeout bounds the wait for the leader.
	timeout = 500 * time.Millisecond
	// batch is how many items one request names.
	batch = 1000
)

// Monitor is this node's health monitor. leads is false on a node that cannot tell. No method blocks.
type Monitor interface {
	Unheard([]registry.LeaseRef) (unheard []bool, leads bool)
	LastProbes([]registry.InstanceKey) (results []*probe.Result, leads bool)
}

// Leader sends a request to the leader.
type Leader interface {
	QueryLeader(ctx context.Context, topic string, request []byte) ([]byte, error)
}

// Source is safe for concurrent use. Where the leader does not respond, or is of a release without these topics,
// its results are zero values.
type Source struct {
	Monitor Monitor
	Leader  Leader
}

// Unheard is true for each lease that no heartbeat has renewed since the leader granted or extended it.
func (s Source) Unheard(ctx context.Context, refs []registry.LeaseRef) []bool {
	return ask(ctx, s.Leader, TopicUnheard, refs, s.Monitor.Unheard)
}

// Probes are the latest probes of instances; nil for one that is not probed.
func (s Source) Probes(ctx context.Context, keys []registry.InstanceKey) []*apiv1.Probe {
	return ask(ctx, s.Leader, TopicProbes, keys, s.localProbes)
}

// ServeUnheard responds to TopicUnheard.
func (s Source) ServeUnheard(request []byte) ([]byte, error) {
	return serve(request, s.Monitor.Unheard)
}

// ServeProbes responds to TopicProbes.
func (s Source) ServeProbes(request []byte) ([]byte, error) { return serve(request, s.localProbes) }

func (s Source) localProbes(keys []registry.InstanceKey) ([]*apiv1.Probe, bool) {
	results, leads := s.Monitor.LastProbes(keys)
	probes := make([]*apiv1.Probe, len(results))
	for i, r := range results {
		if r != nil {
			probes[i] = &apiv1.Probe{Type: r.Type, Target: r.Target, At: r.At.UTC().Truncate(time.Millisecond), Error: r.Error}
		}
	}
	return probes, leads
}

// ask returns one value for each key, from local on the leader and from the leader elsewhere.
func ask[K, V any](ctx context.Context, leader Leader, topic string, keys []K, local func([]K) ([]V, bool)) []V {
	if values, leads := local(keys); leads {
		return values
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	values := make([]V, 0, len(keys))
	for part := range slices.Chunk(keys, batch) {
		got, err := gather.Leader[[]V](ctx, leader.QueryLeader, topic, part)
		if err != nil || len(got) != len(part) {
			break
		}
		values = append(values, got...)
	}
	return values[:len(keys)]
}

func serve[K, V any](request []byte, local func([]K) ([]V, bool)) ([]byte, error) {
	return gather.Answer(request, "request about health checks", func(keys []K) []V {
		values, _ := local(keys) // none from a deposed leader
		return values
	})
}
