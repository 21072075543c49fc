// Package failover starts an election as soon as a majority of the voters agrees that the
// leader is dead. Raft's own randomized timers need up to three election timeouts for that.
//
// A voter has lost the leader when it has heard nothing for a quarter of the election
// timeout and the leader's port refuses connections, or when it has heard nothing for the
// whole timeout. The package only decides when an election starts; Raft decides who wins,
// and its timers remain as the fallback. See raftnode/DESIGN.md.
//
// Its goroutines belong to Detector.Run.
package failover

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Status is the state of the local Raft at one moment.
type Status struct {
	State           raft.RaftState
	Term, LastIndex uint64
	// Leader is zero when no leader is known.
	Leader raft.Server
	// Contact is when a leader was last heard; zero if none was since the start.
	Contact time.Time
	// Busy says that Raft waits for the disk and cannot hear the leader.
	Busy bool
}

// Network reaches the other members. Its methods block until ctx ends at most.
type Network interface {
	// Refuses reports whether the member's host answers that nothing listens on the port.
	Refuses(ctx context.Context, member raft.Server) bool
	// Ask returns the member's Detector.Answer.
	Ask(ctx context.Context, member raft.Server) ([]byte, error)
}

// Options make a Detector. All but Metrics are required.
type Options struct {
	ID              raft.ServerID
	ElectionTimeout time.Duration
	Network         Network
	// Status and Servers read the local Raft; they must not block.
	Status  func() Status
	Servers func() []raft.Server
	// Campaign makes the local Raft start an election, unless ctx ends first.
	Campaign func(ctx context.Context) bool
	Log      hclog.Logger
	Metrics  prometheus.Registerer
}

// Detector watches the leader from one node. Its methods are safe for concurrent use.
type Detector struct {
	opts         Options
	suspectAfter time.Duration // longer than the longest gap between Raft's heartbeats
	tick         time.Duration // between checks while the leader is silent
	elections    prometheus.Counter

	lostAt         atomic.Pointer[time.Time] // the last check, if it found the leader dead
	campaignedAt   atomic.Pointer[time.Time] // never nil
	campaignedWith atomic.Uint64             // the last index at that time
}

// New makes a detector. It reports no lost leader before Run.
func New(opts Options) *Detector {
	d := &Detector{opts: opts, suspectAfter: opts.ElectionTimeout / 4, tick: opts.ElectionTimeout / 32}
	d.campaignedAt.Store(&time.Time{})
	d.elections = promauto.With(opts.Metrics).NewCounter(prometheus.CounterOpts{
		Name: "rollcall_raft_failovers_total",
		Help: "Elections that this node started because a majority had lost the leader.",
	})
	return d
}

// Run watches the leader until ctx ends. It sends nothing while the leader is heard.
func (d *Detector) Run(ctx context.Context) {
	var checked, awakeSince time.Time
	for {
		now := time.Now()
		if now.Sub(checked) > d.opts.ElectionTimeout/2 {
			awakeSince = now // this process was paused, so the silence so far proves nothing
		}
		checked = now
		select {
		case <-ctx.Done():
			return
		case <-time.After(d.check(ctx, now, now.Sub(awakeSince))):
		}
	}
}

// check judges the leader once and returns the time until the next check.
func (d *Detector) check(ctx context.Context, now time.Time, awake time.Duration) time.Duration {
	s := d.opts.Status()
	silence := min(now.Sub(s.Contact), awake)
	if s.State == raft.Leader || s.Contact.IsZero() {
		silence = 0
	}
	if !d.dead(ctx, s.Leader, silence) {
		d.lostAt.Store(nil)
		return max(d.suspectAfter-silence, d.tick)
	}
	d.lostAt.Store(&now)
	if d.report().Eligible {
		d.campaignIfChosen(ctx, s.Leader.ID)
	}
	return d.tick
}

func (d *Detector) dead(ctx context.Context, leader raft.Server, silence time.Duration) bool {
	if silence >= d.opts.ElectionTimeout {
		return true
	}
	if silence < d.suspectAfter || leader.ID == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, min(d.suspectAfter/2, d.opts.ElectionTimeout-silence))
	defer cancel()
	return d.opts.Network.Refuses(ctx, leader)
}

func (d *Detector) campaignIfChosen(ctx context.Context, leader raft.ServerID) {
	voters := slices.DeleteFunc(slices.Clone(d.opts.Servers()), func(s raft.Server) bool {
		return s.Suffrage != raft.Voter
	})
	if !slices.ContainsFunc(voters, func(s raft.Server) bool { return s.ID == d.opts.ID }) {
		return
	}
	others := d.poll(ctx, voters, leader)
	// The own report comes last: the leader may have spoken during the poll.
	if !chosen(d.report(), others, len(voters)) {
		return
	}
	now := time.Now()
	d.campaignedWith.Store(d.opts.Status().LastIndex)
	d.campaignedAt.Store(&now)
	ctx, cancel := context.WithTimeout(ctx, d.tick)
	defer cancel()
	if d.opts.Campaign(ctx) {
		d.elections.Inc()
		d.opts.Log.Warn("a majority has lost the leader, starting an election", "leader", leader)
	}
}

func (d *Detector) report() report {
	s, lostAt, campaignedAt := d.opts.Status(), d.lostAt.Load(), *d.campaignedAt.Load()
	return report{
		ID: d.opts.ID, Term: s.Term, LastIndex: s.LastIndex,
		Lost: lostAt != nil && s.Contact.Before(*lostAt) && s.State != raft.Leader && !s.Busy,
		// One attempt until some leader has appended: failing elections must not inflate the term, and a
		// node whose disk takes no entry must not win each time.
		Eligible:    s.State == raft.Follower && campaignedAt.Before(s.Contact) && (campaignedAt.IsZero() || s.LastIndex != d.campaignedWith.Load()),
		Campaigning: time.Since(campaignedAt) < d.suspectAfter,
	}
}
