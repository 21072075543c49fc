package health

import (
	"context"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/health/lease"
	"github.com/rollcall-io/rollcall/health/probe"
	"github.com/rollcall-io/rollcall/health/propose"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// leaderTerm is one term of this node as the leader: the table and the work done on it.
type leaderTerm struct {
	number  uint64
	opts    *Options
	state   State
	log     hclog.Logger
	metrics *metrics
	publish func(scanned)

	clock      *lease.Clock
	table      *lease.Table
	proposer   *propose.Proposer
	prober     *probe.Prober
	due        chan dueLeases
	recoveries *lease.Queue
	acks       *checkpoint.Acks
	lists      lists
	// hangs says that this node has not led for forward.AcceptWithoutLeader, although the term goes on.
	hangs atomic.Bool
}

// Lead does a leader's work for one term: it makes the table, takes beats, expires
// leases, recovers instances and probes. It is called once the term's own first command
// is applied here. It asks the other nodes which leases are silent, for a quarter of a second
// at most, before it takes beats. It blocks until ctx ends and has then waited for all that it
// started.
func (m *Monitor) Lead(ctx context.Context, term uint64) {
	known := m.loadCheckpoints(ctx, term)
	t := m.newTerm(term, known)
	stop := m.state.ObserveLeases(t.table)
	defer stop()
	t.table.Complete()
	t.firstLook()

	m.term.Store(t)
	m.collector.Wake()
	m.metrics.takeovers.Inc()
	leases, unhealthy := t.table.Counts()
	m.log.Info("leases taken over", "term", term, "leases", leases, "unhealthy", unhealthy, "silent", known.Silent())

	var group errgroup.Group
	for _, loop := range []func(context.Context){t.scanLoop, t.expireLoop, t.recoverLoop, t.broadcastLoop, t.prober.Run} {
		group.Go(func() error { loop(ctx); return nil })
	}
	_ = group.Wait()
	m.handOver(t)
}

func (m *Monitor) newTerm(number uint64, known checkpoint.Restored) *leaderTerm {
	t := &leaderTerm{
		number: number, opts: &m.opts, state: m.state, log: m.log, metrics: m.metrics,
		publish: func(s scanned) { m.scanned.Store(&s) },
		clock:   lease.NewClock(m.opts.Now), due: make(chan dueLeases),
		recoveries: lease.NewQueue(), acks: checkpoint.NewAcks(), lists: newLists(),
	}
	o := lease.Options{Clock: t.clock, Restored: known, Recover: t.recoveries.Add}
	if m.opts.Peers != nil {
		o.Renewed = t.acks.Add
	}
	t.table = lease.NewTable(o)
	t.proposer = propose.New(m.cluster, number, m.log, m.metrics.unknown.Inc)
	t.prober = probe.New(m.opts.Probe, m.state, t.proposeProbes, m.log.Named("probe"), m.metrics.probes)
	return t
}

// handOver ends a term: what it knew becomes the notes of the follower that this node is now.
func (m *Monitor) handOver(t *leaderTerm) {
	m.term.Store(nil)
	m.metrics.setGroups(nil)
	now := m.opts.Now()
	list, at := t.silent()
	m.notes.Set(t.number, list, at)
	m.collector.MarkContact(now)
	m.collector.Wake()
	leases, _ := t.table.Counts()
	m.log.Info("leases handed over", "term", t.number, "leases", leases)
}

// proposeProbes is the probes' way to the log.
func (t *leaderTerm) proposeProbes(ctx context.Context, items []command.ProbeItem) error {
	_, err := t.proposer.Once(ctx, command.ProbeBatch{Term: t.number, Items: items})
	return err
}

// broadcastLoop tells the other nodes of renewals of listed leases at once. One broadcast is
// under way at a time; renewals that come meanwhile go with the next.
func (t *leaderTerm) broadcastLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.acks.Wake():
		}
		refs, acked := t.acks.Take()
		for rest := refs; len(rest) > 0 && ctx.Err() == nil; {
			n := min(len(rest), liveness.MaxSilentLeases)
			sending, cancel := context.WithTimeout(ctx, checkpoint.BroadcastTimeout)
			t.opts.Peers.TellRenewed(sending, rest[:n])
			cancel()
			rest = rest[n:]
		}
		t.acks.Done(refs, acked)
	}
}
