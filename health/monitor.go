package health

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/health/forward"
	"github.com/rollcall-io/rollcall/health/lease"
	"github.com/rollcall-io/rollcall/health/probe"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Monitor takes beats on every node and keeps the leases on the leader. All methods are
// safe for concurrent use.
type Monitor struct {
	opts    Options
	state   State
	cluster Cluster
	log     hclog.Logger
	metrics *metrics

	// term is the present term's work while this node leads and its table is complete.
	term      atomic.Pointer[leaderTerm]
	scanned   atomic.Pointer[scanned]
	notes     checkpoint.Notes
	collector *forward.Collector
}

// New makes a Monitor. Options that cannot work are returned as one joined error.
func New(o Options) (*Monitor, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	m := &Monitor{
		opts: o, state: o.State, cluster: o.Cluster, log: o.Logger.Named("health"),
	}
	m.metrics = newMetrics(o.Registerer, m)
	m.collector = forward.New(forward.Options{
		Node: o.Node, Cluster: o.Cluster, Applied: o.State.Applied, Local: m.judge, Notes: &m.notes,
		Now: o.Now, Logger: m.log, Metrics: &m.metrics.forward,
	})
	return m, nil
}

// Run sends this node's beats to the leader, on every node, until ctx ends; then
// beats that wait, and later ones, are refused with ErrShuttingDown unless this node
// leads. It blocks and is called once.
func (m *Monitor) Run(ctx context.Context) error { return m.collector.Run(ctx) }

// Renew refreshes the lease of an identical re-registration, which then needs no log
// entry. It is false, and the registration has to go through the log, when this node
// does not lead, the lease was granted anew, its instance is unhealthy, a flip or
// eviction of it is in flight, or other nodes may note it as silent.
func (m *Monitor) Renew(ref registry.LeaseRef) bool {
	t := m.term.Load()
	return t != nil && t.table.Renew(ref, t.table.Now())
}

// LastBeats are how long ago the instances of leases beat last, below 0 for those whose lease
// is not in force; leads is false on a node that does not lead and so cannot tell. It does
// not block.
func (m *Monitor) LastBeats(refs []registry.LeaseRef) (ages []time.Duration, leads bool) {
	t := m.term.Load()
	if t == nil {
		return nil, false
	}
	return lease.Ages(t.table, refs, t.table.Now()), true
}

// Unheard is true for each lease whose age in LastBeats counts from a take-over or another extension by the leader,
// not from a heartbeat. leads is as for LastBeats. It does not block.
func (m *Monitor) Unheard(refs []registry.LeaseRef) (unheard []bool, leads bool) {
	t := m.term.Load()
	if t == nil {
		return nil, false
	}
	for _, ref := range refs {
		unheard = append(unheard, t.table.Unheard(ref))
	}
	return unheard, true
}

// LastProbes are the latest probes of instances, nil for one that is not probed. leads is as for LastBeats. It does
// not block.
func (m *Monitor) LastProbes(keys []registry.InstanceKey) (results []*probe.Result, leads bool) {
	t := m.term.Load()
	if t == nil {
		return nil, false
	}
	results = make([]*probe.Result, len(keys))
	for i, key := range keys {
		if r, probed := t.prober.Last(key); probed {
			results[i] = &r
		}
	}
	return results, true
}

// ProbeTimes are how long the probes of a service take, by cluster; nil on a node that does not lead.
func (m *Monitor) ProbeTimes(key registry.ServiceKey) map[string]report.ProbeTimes {
	if t := m.term.Load(); t != nil {
		return t.prober.Times(key)
	}
	return nil
}

// ServiceChanged is told of each change of a service by the state's change feed, on
// every node, so that probes follow. It does not block.
func (m *Monitor) ServiceChanged(task notify.ChangeTask) {
	t := m.term.Load()
	switch {
	case t == nil: // a new leader looks at all services
	case task.Kind == notify.TaskResync:
		t.prober.Resync()
	default:
		t.prober.Changed(task.Key)
	}
}

// Status is what an operator wants to know of the leases. On a node that does not lead
// all but Leading and BufferedBeats is zero.
type Status struct {
	Leading bool
	Term    uint64
	// Leases are those in force, Unhealthy those whose instance is unhealthy, Silent those
	// whose beat is late by half an interval or half a second, at the last scan.
	Leases    int
	Unhealthy int
	Silent    int
	// Storm tells whether evictions are held back; StormHeld is how many are, StormGroups the
	// largest groups of leases that fell silent together.
	Storm       bool
	StormHeld   int
	StormGroups []report.StormGroup
	// LastScan is how long the last scan took.
	LastScan time.Duration
	// Compensated is the time that pauses took out of this term's lease time.
	Compensated time.Duration
	// BufferedBeats wait for a leader.
	BufferedBeats int
}

// scanned is what the last scan saw.
type scanned struct {
	silent, held int
	storm        bool
	groups       []report.StormGroup
	took         time.Duration
}

// Status is the present state of the leases on this node. It does not block.
func (m *Monitor) Status() Status {
	s := Status{BufferedBeats: m.collector.Buffered()}
	t := m.term.Load()
	if t == nil {
		return s
	}
	leases, unhealthy := t.table.Counts()
	s.Leading, s.Term = true, t.number
	s.Leases, s.Unhealthy = int(leases), int(unhealthy)
	s.Compensated = t.clock.Skipped()
	if f := m.scanned.Load(); f != nil {
		s.Silent, s.Storm, s.StormHeld, s.StormGroups, s.LastScan = f.silent, f.storm, f.held, f.groups, f.took
	}
	return s
}
