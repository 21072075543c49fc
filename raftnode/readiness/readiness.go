// Package readiness knows how far a node has come compared with the leader, and how the
// other nodes are. Its goroutine is that of Tracker.Run.
package readiness

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/transport"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/roster"
)

const (
	pollFast = 50 * time.Millisecond  // until this node has caught up
	pollSlow = 500 * time.Millisecond // afterwards
	pollPeer = 1 * time.Second        // bound of one question, and pace for the others
	// maxLag is how far behind a known leader a node may be and still be ready.
	maxLag = 10 * time.Second
	// maxLead is how many entries a node may be ahead of its leader. Only the index jump of a
	// restore that the majority never installed puts it further.
	maxLead = 100_000_000
)

// Options make a Tracker. All are needed.
type Options struct {
	Local    *member.Local
	Observer *leaderview.Observer
	Peers    *transport.Peers
	// Applied is the index of the last entry applied here.
	Applied func() uint64
	// Stopping tells whether the node is about to stop, Stalled whether its log store hangs.
	Stopping, Stalled func() bool
	// Members are the member records; Removed tells that the others refuse this node as removed.
	Members func() roster.Roster
	Removed func() bool
	// Reached is how many of the Expect nodes of a new cluster were reached.
	Reached func() int
	Expect  int
}

// Tracker compares this node with the leader. Its methods are safe for concurrent use.
type Tracker struct {
	opts     Options
	started  time.Time
	progress progress
	// astray is set while this node is more than maxLead ahead of the leader.
	astray atomic.Bool
}

// New makes a tracker.
func New(opts Options) *Tracker { return &Tracker{opts: opts, started: time.Now()} }

// Started notes that the node starts now. It comes before all else.
func (t *Tracker) Started() { t.started = time.Now() }

// Run asks the leader now and then how far it is, and the others how they are.
func (t *Tracker) Run(ctx context.Context) {
	var others time.Time
	for {
		now := time.Now()
		v := t.opts.Observer.Load()
		if v.Self {
			t.progress.lead(now)
			t.astray.Store(false)
		} else if v.ID != "" {
			t.poll(ctx, v.Address)
		}
		demoted := t.opts.Members().Get(t.opts.Local.Node).State == roster.Demoted
		t.progress.look(t.opts.Applied(), t.replicated() && (t.opts.Local.Votes() || demoted))
		if now.Sub(others) >= pollPeer {
			others = now
			t.pollOthers(ctx, v)
		}
		pace := pollSlow
		if !t.caught() {
			pace = pollFast
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pace):
		}
	}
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
	asked, applied := time.Now(), t.opts.Applied()
	if resp, err := client.Progress(ctx, &peerpb.ProgressRequest{}); err == nil {
		t.progress.word(resp, asked)
		if resp.Leads {
			t.astray.Store(applied > resp.Applied+maxLead)
		}
	}
}

// replicated reports whether a leader's append has matched this node's log since the start. Raft
// does not store its commit index, and heartbeats do not carry one.
func (t *Tracker) replicated() bool { return t.opts.Local.Raft().CommitIndex() > 0 }

func (t *Tracker) caught() bool {
	t.progress.mu.Lock()
	defer t.progress.mu.Unlock()
	return t.progress.caught
}

// Ready tells whether clients may use this node: it has restored its state, has
// reached the index that a leader told it, votes or was demoted, and is not far behind a leader
// that it knows. A node that was ready stays so without a leader: it serves reads. The
// error matches registry.ErrNotReady or registry.ErrShuttingDown.
func (t *Tracker) Ready() error {
	if t.opts.Stopping() {
		return registry.ErrShuttingDown
	}
	if t.opts.Removed() {
		return registry.ErrNotReady.Because(roster.Refusal(t.opts.Local.Node))
	}
	if !t.caught() {
		return registry.ErrNotReady.Because(t.missing())
	}
	if t.astray.Load() {
		return registry.ErrNotReady.Because("node holds a restore that the others lack: restore again, or wipe this node")
	}
	if t.opts.Stalled() {
		return registry.ErrNotReady.Because("the log store hangs")
	}
	v := t.opts.Observer.Load()
	if lag := t.lag(v); v.ID != "" && !v.Self && lag > maxLag {
		return registry.ErrNotReady.Because(fmt.Sprintf("node is %v behind the leader", lag.Round(time.Millisecond)))
	}
	return nil
}

// missing says what a node that has not caught up yet waits for.
func (t *Tracker) missing() string {
	if t.opts.Local.Raft() == nil {
		return fmt.Sprintf("node is not ready: no cluster yet, %d of %d nodes reached", max(1, t.opts.Reached()), max(1, t.opts.Expect))
	}
	t.progress.mu.Lock()
	target := t.progress.target
	t.progress.mu.Unlock()
	applied := t.opts.Applied()
	switch {
	case t.opts.Observer.Load().ID == "":
		return "node is not ready: no leader, is there a majority?"
	case target == 0 || applied < target:
		return fmt.Sprintf("node is not ready: catching up, %d of %d entries applied", applied, target)
	case !t.replicated():
		return "node is not ready: the leader does not replicate to it yet"
	default:
		return "node is not ready: it has no vote yet"
	}
}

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
