// Package readiness decides a node's roster.Condition from how far it has come compared with
// the leader, and knows how the other nodes are. Its goroutine is that of Tracker.Run.
package readiness

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/internal/clocks"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

const (
	pollFast = 50 * time.Millisecond  // until this node has caught up
	pollSlow = 500 * time.Millisecond // afterwards
	pollPeer = 1 * time.Second        // bound of one question, and pace for the others
	// maxLag is how far behind a known leader a node may be and still serve.
	maxLag  = 10 * time.Second
	lagUnit = time.Millisecond
)

// Entry says what keeps a node out of its cluster.
type Entry interface {
	// Awaited is what a node without a cluster waits for.
	Awaited() string
	// Obstacle is why another node turns this one away, or empty.
	Obstacle() string
}

// Options make a Tracker. All are needed, except where they say otherwise.
type Options struct {
	Local    *member.Local
	Observer *leaderview.Observer
	Peers    *transport.Peers
	// Applied is the index of the last entry applied here.
	Applied func() uint64
	// Level is the feature level of the applied state.
	Level func() uint32
	// Warn logs a line, and limits how often it is repeated.
	Warn func(message string, args ...any)
	// Stopping tells whether the node is about to stop, Stalled whether its log store hangs.
	Stopping, Stalled func() bool
	// Members are the member records; Removed tells that the others refuse this node as removed.
	Members func() roster.Roster
	Removed func() bool
	// Second returns an error once this node is known to be of a cluster that must not serve.
	Second func() error
	// LastRun is set for a node that was a member before this start. It asks the other members before it
	// serves, and may serve stale reads if it finds no leader.
	LastRun LastRun
	// LoneRestore reports whether this node holds a restore that the cluster did not take.
	LoneRestore func() bool
	// Clock is compared with the voters' clocks.
	Clock *clocks.Keeper
	// ElectionTimeout is Raft's; 0 stands for one of at most a second.
	ElectionTimeout time.Duration
	// Entry explains a node that is starting.
	Entry Entry
}

// Tracker compares this node with the leader. Its methods are safe for concurrent use.
type Tracker struct {
	opts     Options
	started  time.Time
	progress progress
	restart  restart

	levelObstacle atomic.Pointer[string] // from judgeLevel, so that Ready takes no lock of the state

	wrongClock   atomic.Bool // the result of judgeClock
	clockChecked atomic.Bool // CheckClock has waited for the voters
}

// New makes a tracker.
func New(opts Options) *Tracker {
	t := &Tracker{opts: opts, started: time.Now()}
	t.restart.asked.Store(opts.LastRun == nil)
	return t
}

// Started notes that the node starts now. It comes before all else.
func (t *Tracker) Started() { t.started = time.Now() }

// Run asks the leader now and then how far it is, and the others how they are.
func (t *Tracker) Run(ctx context.Context) {
	var others time.Time
	t.restart.began, t.restart.led = time.Now(), time.Now()
	for {
		now := time.Now()
		v := t.opts.Observer.Load()
		if v.Self {
			t.progress.lead(now)
		} else if v.ID != "" {
			t.poll(ctx, v.Address)
		}
		t.judgeClock()
		t.assess()
		if asked := t.restart.asked.Load(); !asked || now.Sub(others) >= pollPeer {
			others = now
			t.pollOthers(ctx, v)
			t.judgeClock()
			t.restart.asked.Store(asked || t.askedAll())
		}
		t.resumeIfLeaderless(ctx)
		pace := pollSlow
		if !t.caughtUp() || t.progress.behind.Load() && v.ID != "" {
			pace = pollFast
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pace):
		}
	}
}

// assess compares this node with what the others have said.
func (t *Tracker) assess() {
	if t.opts.Removed() {
		t.progress.startOver()
		t.restart.resumed.Store(false)
		return
	}
	v, applied := t.opts.Observer.Load(), t.opts.Applied()
	demoted := t.opts.Members().Get(t.opts.Local.Node).State == roster.Demoted
	hasLevel := t.judgeLevel(applied)
	admitted := t.opts.Local.Votes() || demoted
	t.progress.look(applied, admitted && t.replicated() && hasLevel)
	t.progress.judge(sight{now: time.Now(), applied: applied, follows: v.ID != "", lag: t.lag(v)},
		max(minDoubt, 3*t.opts.ElectionTimeout))
}

func (t *Tracker) pollOthers(ctx context.Context, v *leaderview.View) {
	var group sync.WaitGroup
	for _, s := range t.opts.Local.Others() {
		if string(s.Address) != v.Address {
			group.Go(func() { t.poll(ctx, string(s.Address)) })
		}
	}
	group.Wait()
}

func (t *Tracker) poll(ctx context.Context, address string) {
	ctx, cancel := context.WithTimeout(ctx, pollPeer)
	defer cancel()
	client, err := t.opts.Peers.Client(address)
	if err != nil {
		return
	}
	asked := time.Now()
	self := &peerpb.Member{Id: t.opts.Local.Node, Incarnation: t.opts.Local.Incarnation, Address: t.opts.Local.Address}
	if resp, err := client.Progress(ctx, &peerpb.ProgressRequest{From: self}); err == nil {
		t.progress.word(resp, asked)
	}
}

// replicated reports whether a leader's append has matched this node's log since the start. Raft
// does not store its commit index, and heartbeats do not carry one.
func (t *Tracker) replicated() bool { return t.opts.Local.Raft().CommitIndex() > 0 }

// Lag is how old this node's state may be: 0 on the leader; for a node that has all that it
// was told of, how long ago the leader was last heard; else since when it knows of
// something newer.
func (t *Tracker) Lag() time.Duration { return t.lag(t.opts.Observer.Load()) }

func (t *Tracker) lag(v *leaderview.View) time.Duration {
	r := t.opts.Local.Raft()
	if v.Self || r == nil {
		return 0
	}
	t.progress.mu.Lock()
	current, index := t.progress.current, t.progress.index
	t.progress.mu.Unlock()
	if t.opts.Applied() >= index {
		if contact := r.LastContact(); contact.After(current) {
			current = contact
		}
	}
	if current.IsZero() {
		return time.Since(t.started)
	}
	return max(0, time.Since(current))
}
