package health

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/health/forward"
	"github.com/rollcall-io/rollcall/health/lease"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// scanLoop scans at each interval until ctx ends. It never waits for a proposal, so that
// its being late means that the process stood still.
func (t *leaderTerm) scanLoop(ctx context.Context) {
	s := scanner{term: t, checked: true, expired: true}
	lease.ScanLoop(ctx, t.opts.ScanInterval, t.opts.Now, s.pass, t.compensate)
}

// compensate takes a pause out of lease time, so that nobody grew older in it.
func (t *leaderTerm) compensate(gap time.Duration) {
	t.clock.Skip(gap)
	t.metrics.compensation.Add(gap.Seconds())
	t.log.Warn("scan came late: all leases get the gap, the round is skipped", "gap", gap)
}

// dueLeases is what the scanner hands to the expirer.
type dueLeases struct {
	at     time.Duration
	flips  []uint32
	evicts []uint32
}

// scanner is the state of the scan loop.
type scanner struct {
	term  *leaderTerm
	found lease.Findings
	// checked and expired are the switches as the last pass saw them.
	checked bool
	expired bool
	// hung is for how long passes have been skipped.
	hung time.Duration
	// storm is what is held back, nil when there is none.
	storm storm
	shown []report.StormGroup
}

func (s *scanner) pass() {
	if _, _, self := s.term.opts.Cluster.Leader(); !self {
		// Its disk hangs, so the others' heartbeats do not arrive. The term may outlast that.
		s.term.clock.Skip(s.term.opts.ScanInterval)
		s.hung += s.term.opts.ScanInterval
		s.term.hangs.Store(s.hung > forward.AcceptWithoutLeader)
		return
	}
	if s.hung > checkpoint.Valid {
		s.term.table.Restart() // as a new leader would after so long
	}
	s.hung = 0
	s.term.hangs.Store(false)
	sw := s.term.state.Switches()
	again := sw.HealthCheckEnabled && !s.checked || sw.ExpireInstance && !s.expired
	s.checked, s.expired = sw.HealthCheckEnabled, sw.ExpireInstance
	if again {
		// While it was off clients may have stopped beating for reasons of their own.
		s.term.table.Restart()
		s.term.log.Info("health checks switched on again: all leases start afresh")
	}
	began := s.term.opts.Now()
	s.found.NoEvict = !s.expired
	s.term.table.Scan(s.term.table.Now(), &s.found)
	s.term.lists.note(&s.found, s.term.opts.Now())
	if s.checked {
		s.guardStorm()
		s.handOn()
	}
	s.publish(s.term.opts.Now() - began)
}

// handOn passes what is due to the expirer, unless that is still at work: then the next
// scan finds it again.
func (s *scanner) handOn() {
	f := &s.found
	if len(f.Flips)+len(f.Evicts) == 0 {
		return
	}
	select {
	case s.term.due <- dueLeases{at: f.At, flips: slices.Clone(f.Flips), evicts: slices.Clone(f.Evicts)}:
	default:
	}
}

// publish makes what the scan saw visible in metrics and Status.
func (s *scanner) publish(took time.Duration) {
	f := &s.found
	s.term.metrics.scan.Observe(took.Seconds())
	groups := s.storm.largest()
	if !slices.Equal(groups, s.shown) {
		s.shown = groups
		s.term.metrics.setGroups(groups)
	}
	s.term.publish(scanned{silent: f.Silent, held: f.Held, storm: s.storm != nil, groups: groups, took: took})
}
