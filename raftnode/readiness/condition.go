package readiness

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// Condition is what this node can do for clients. It costs a few atomic loads.
func (t *Tracker) Condition() roster.Condition {
	switch {
	case t.opts.Removed():
		return roster.Expelled
	case t.opts.Second() != nil, t.opts.LoneRestore():
		return roster.LeftBehind
	case !t.caughtUp() && !t.restart.resumed.Load():
		return roster.Starting
	case t.progress.behind.Load(), t.WrongClock(): // after Starting, so that a learner with a wrong clock gets its vote
		return roster.LeftBehind
	case t.opts.Observer.Load().ID == "" || !t.caughtUp():
		return roster.Stale
	}
	return roster.Serving
}

// caughtUp reports whether this node has reached a leader's state since its start, and has asked the others.
func (t *Tracker) caughtUp() bool { return t.progress.caught.Load() && t.restart.asked.Load() }

// Ready tells whether new clients should be sent to this node: its Condition serves, it has caught up
// since its start, it is not about to stop and its log store does not hang. The error says why not, and matches
// registry.ErrNotReady or registry.ErrShuttingDown.
func (t *Tracker) Ready() error {
	if t.opts.Stopping() {
		return registry.ErrShuttingDown
	}
	switch t.Condition() {
	case roster.Expelled:
		return registry.ErrNotReady.Because(roster.Refusal(t.opts.Local.Node))
	case roster.LeftBehind:
		return registry.ErrNotReady.Because(t.whyBehind())
	}
	if !t.caughtUp() {
		return registry.ErrNotReady.Because("node is not ready: " + t.missing())
	}
	if t.opts.Stalled() {
		return registry.ErrNotReady.Because(storeHangs)
	}
	return nil
}

const storeHangs = "the log store hangs"

// missing says what a starting node waits for.
func (t *Tracker) missing() string {
	entry := t.opts.Entry
	if t.opts.Local.Raft() == nil {
		return "no cluster yet, " + entry.Awaited()
	}
	if obstacle := t.levelObstacle.Load(); obstacle != nil {
		return *obstacle
	}
	t.progress.mu.Lock()
	target := t.progress.target
	t.progress.mu.Unlock()
	applied, leaderless, obstacle := t.opts.Applied(), t.opts.Observer.Load().ID == "", entry.Obstacle()
	switch {
	case leaderless && obstacle != "":
		return "no leader, and " + obstacle + t.restart.staleReads()
	case leaderless:
		return "no leader, is there a majority?" + t.restart.staleReads()
	case !t.restart.asked.Load():
		return fmt.Sprintf("waiting up to %v for silent members, which may know of a recovery", silentWait)
	case target == 0:
		return "the leader does not respond to this node's calls yet"
	case applied < target:
		return fmt.Sprintf("catching up, %d of %d entries applied", applied, target)
	case !t.replicated():
		return "the leader does not replicate to it yet"
	}
	return "it has no vote yet"
}

func (t *Tracker) whyBehind() string {
	switch second := t.opts.Second(); {
	case second != nil:
		return second.Error()
	case t.opts.LoneRestore():
		return transport.ErrLoneRestore.Error()
	case t.opts.Stalled():
		return storeHangs
	case t.WrongClock():
		return t.describeClock()
	case t.opts.Observer.Load().ID == "":
		return "node is left behind: the others have a leader that does not reach it; check the network to its peer port"
	}
	return fmt.Sprintf("node is %v behind the leader", t.Lag().Round(lagUnit))
}
