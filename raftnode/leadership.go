package raftnode

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/raftnode/transport"
	"github.com/rollcall-io/rollcall/raftnode/visibility"
)

const (
	// stopJobTimeout bounds the end of a term's work. Two generations of it must never
	// run at once, so a process that cannot end it ends itself.
	stopJobTimeout = 5 * time.Second
	// leadershipTick catches a change of term that came without a notification.
	leadershipTick = 50 * time.Millisecond
)

// leaderTerm is this node's leadership of one term, and the jobs that go with it.
type leaderTerm struct {
	number     uint64
	cancel     context.CancelFunc // ends everything of the term
	cancelJobs context.CancelFunc // ends its jobs; the proposer stays open
	jobsDone   chan struct{}      // closed when the jobs have ended
	done       chan struct{}      // closed when everything has ended
}

// leadership runs the terms that this node leads.
type leadership struct {
	opts     *Options
	local    *member.Local
	store    *store.Store
	stopping func() bool
	faults   *faults
	log      hclog.Logger
	terms    prometheus.Counter

	observer *leaderview.Observer
	proposer *proposer.Proposer
	transfer *maintenance.Transfer
	visible  *visibility.Tracker
	peers    *transport.Peers
	state    FSM
	jobs     []LeaderJob

	movedAddrs func() []string // where members may be that are not at their addresses
	now        func() time.Time
	checkClock func(context.Context)

	mu   sync.Mutex
	term *leaderTerm // the present leadership, nil without one
}

// newLeadership makes a leadership without the parts that it works with. Some of those need its method leads, so
// they are built next, and assemble then adds them.
func newLeadership(n *Node) *leadership {
	return &leadership{
		opts: &n.opts, local: n.local, store: n.store, stopping: n.stopping.Load, faults: n.faults, log: n.log, terms: n.m.leaderships,
	}
}

// assemble gives a leadership the parts that it works with.
func (l *leadership) assemble(n *Node) {
	l.observer, l.proposer, l.transfer, l.visible = n.observer, n.proposer, n.transfer, n.visible
	l.peers = n.peers
	l.state = n.fsm
	l.movedAddrs = n.core.fallback
	l.now = n.Now
	l.checkClock = n.readiness.CheckClock
	digest := func(ctx context.Context, term uint64) {
		maintenance.CompareReplicas(ctx, l.opts.DigestInterval, l.log, n.fsm.Digest, func(c command.DigestCheck) (command.Result, error) {
			return n.ProposeAsLeader(ctx, term, c)
		})
	}
	name := func(ctx context.Context, term uint64) {
		n.bootstrap.NameCluster(ctx, n.fsm.ClusterID, func(id string) error {
			_, err := n.ProposeAsLeader(ctx, term, command.ClusterInit{ClusterID: id})
			return err
		}, l.opts.ElectionTimeout)
	}
	l.jobs = append([]LeaderJob{n.membership.Run, digest, name, n.yieldForWrongClock}, l.opts.LeaderJobs...)
}

// drain empties Raft's notification channel and does nothing else: Raft waits for it,
// and a reader that called Raft would wait for Raft.
func drain(ctx context.Context, notify <-chan bool, wake chan<- struct{}) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-notify:
		}
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

// run keeps at most one term at work: the one that this node leads. The
// former one has ended before the next begins, also when the leadership was lost and
// won again between two looks.
func (l *leadership) run(ctx context.Context, r *raft.Raft, wake <-chan struct{}) {
	tick := time.NewTicker(leadershipTick)
	defer tick.Stop()
	var current *leaderTerm
	for {
		number, leads := raftLeaderTerm(r)
		if current != nil && (!leads || current.number != number) {
			l.endTerm(current)
			current = nil
		}
		if current == nil && leads {
			current = l.beginTerm(ctx, r, number)
		}
		select {
		case <-ctx.Done():
			if current != nil {
				l.endTerm(current)
			}
			return
		case <-wake:
		case <-tick.C:
		}
	}
}

// raftLeaderTerm is the term that this node leads for Raft, if it does.
func raftLeaderTerm(r *raft.Raft) (uint64, bool) {
	number := r.CurrentTerm()
	return number, r.State() == raft.Leader && r.CurrentTerm() == number
}

// leads is the term that this node leads and whose first command it has applied, else 0.
// While its disk hangs a node leads nothing: others replace it, and it cannot know.
func (l *leadership) leads() uint64 {
	if l.stalled() {
		return 0
	}
	return l.proposer.Term()
}

// stalled tells whether the log store hangs, so that this node has fallen silent.
func (l *leadership) stalled() bool { return l.store.Hanging() > transport.StallAfter }

func (l *leadership) beginTerm(ctx context.Context, r *raft.Raft, number uint64) *leaderTerm {
	ctx, cancel := context.WithCancel(ctx)
	work, cancelJobs := context.WithCancel(ctx)
	t := &leaderTerm{number: number, cancel: cancel, cancelJobs: cancelJobs, jobsDone: make(chan struct{}), done: make(chan struct{})}
	l.terms.Inc()
	l.transfer.Passed() // what an earlier term refused counts no more
	l.log.Info("leading", "term", number)
	l.mu.Lock()
	l.term = t
	if l.stopping() {
		cancelJobs()
	}
	l.mu.Unlock()
	go func() {
		defer close(t.done)
		l.lead(ctx, work, r, t)
	}()
	return t
}

// endTerm ends a term and waits for its end.
func (l *leadership) endTerm(t *leaderTerm) {
	l.log.Info("no longer leading", "term", t.number)
	// Cancel first: lead opens the proposer and then looks whether it was cancelled.
	t.cancel()
	l.proposer.Close()
	l.observer.Refresh()
	ticker := time.NewTicker(waitStep)
	defer ticker.Stop()
	// A leader without a majority gets the answer to an entry only when its lease has run out.
	if limit := stopJobTimeout + l.opts.ElectionTimeout; !waitFor(t.done, ticker.C, limit) {
		l.faults.stuck(fmt.Errorf("work of term %d did not end within %v", t.number, limit))
		<-t.done
	}
	l.mu.Lock()
	l.term = nil
	l.mu.Unlock()
}

// stopJobs ends the jobs of the present term, if there is one, and lets none begin.
// The proposer stays open: writes go on until leadership has moved. The wait is bounded, since
// work that awaits an entry which cannot be committed ends only with the leadership.
func (l *leadership) stopJobs(ctx context.Context) {
	l.mu.Lock()
	t := l.term
	l.mu.Unlock()
	if t == nil {
		return
	}
	t.cancelJobs()
	select {
	case <-t.jobsDone:
	case <-t.done:
	case <-time.After(maintenance.Wait):
	case <-ctx.Done():
	}
}

// lead runs a term from its first command to its end.
func (l *leadership) lead(ctx, work context.Context, r *raft.Raft, t *leaderTerm) {
	told := l.visible.Begin(ctx)
	defer func() { t.cancel(); told() }()
	if !l.establish(ctx, r, t.number) {
		close(t.jobsDone)
		return
	}
	l.proposer.Open(t.number)
	if ctx.Err() != nil {
		// The end of the term closed the proposer a moment ago.
		l.proposer.Close()
	}
	l.observer.Refresh()
	var group sync.WaitGroup
	for _, job := range l.jobs {
		if work.Err() == nil {
			group.Go(func() { job(work, t.number) })
		}
	}
	group.Wait()
	close(t.jobsDone)
	<-ctx.Done()
}
