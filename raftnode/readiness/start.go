package readiness

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

const (
	// silentWait is how long a cluster that starts as a whole waits for silent members. One of them may
	// have been recovered, and its response ends this cluster.
	silentWait = 3 * time.Second
	// resumeAfter is for how long a restarted node must have heard of no leader before it serves stale reads.
	resumeAfter = 5 * time.Second
)

// LastRun is what a restarted node had applied before.
type LastRun interface {
	// Resume brings the state back there and returns how old it may be. The error says why it must not be served.
	Resume(ctx context.Context) (lag time.Duration, err error)
	// Bar says that the others have gone on without this node. Resume fails from then on.
	Bar()
}

// restart is how far a node that was a member before has come since its start.
type restart struct {
	asked   atomic.Bool           // see askedAll
	resumed atomic.Bool           // it serves the state of its last run
	refusal atomic.Pointer[error] // why it does not

	began, led time.Time // when Run began, and when a leader was last heard of; Run's goroutine only
}

// askedAll reports, after a round of questions, whether the other members have had their say. A member that
// serves has asked them already.
func (t *Tracker) askedAll() bool {
	silent := false
	for _, s := range t.opts.Local.Others() {
		response, _ := t.LastProgress(member.NodeOf(s.ID))
		if roster.Condition(response.GetCondition()).Serves() {
			return true
		}
		silent = silent || response == nil
	}
	return !silent || time.Since(t.restart.began) >= silentWait
}

// resumeIfLeaderless makes a restarted node serve stale reads, as it would if it had kept running.
func (t *Tracker) resumeIfLeaderless(ctx context.Context) {
	r := &t.restart
	if t.opts.LastRun == nil || r.resumed.Load() || t.progress.caught.Load() {
		return
	}
	if t.progress.behind.Load() {
		t.opts.LastRun.Bar()
	}
	if t.opts.Observer.Load().ID != "" || slices.ContainsFunc(t.opts.Local.Others(), t.knowsLeader) {
		r.led = time.Now()
	}
	if time.Since(r.led) < resumeAfter || t.Condition() != roster.Starting {
		return
	}
	began := time.Now()
	lag, err := t.opts.LastRun.Resume(ctx)
	if err == nil && slices.ContainsFunc(t.opts.Local.Others(), t.servesNewer) {
		err = errors.New("another member serves newer data")
	}
	if err != nil {
		r.refusal.Store(&err)
		return
	}
	if time.Since(began) > pollPeer { // a leader may have appeared meanwhile: ask again first
		return
	}
	t.progress.wasCurrent(time.Now().Add(-lag))
	r.resumed.Store(true)
}

func (t *Tracker) knowsLeader(s raft.Server) bool {
	response, asked := t.LastProgress(member.NodeOf(s.ID))
	return response.GetLeader() != nil && time.Since(asked) < recent
}

func (t *Tracker) servesNewer(s raft.Server) bool {
	response, asked := t.LastProgress(member.NodeOf(s.ID))
	return roster.Condition(response.GetCondition()).Serves() && response.GetApplied() > t.opts.Applied() && time.Since(asked) < recent
}

// staleReads completes the reason why a node without a leader is not ready.
func (r *restart) staleReads() string {
	if r.resumed.Load() {
		return " (it serves stale reads)"
	}
	if refusal := r.refusal.Load(); refusal != nil {
		return " (no stale reads, since " + (*refusal).Error() + ")"
	}
	return ""
}
