package session

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/clock"
	"github.com/rollcall-io/rollcall/registry/liveness"
)

const (
	// renewEvery is the time between two renewals, retryEvery that after a failed one.
	renewEvery = time.Second
	retryEvery = 250 * time.Millisecond
	// renewTimeout bounds a renewal, and the question whether others have a leader.
	renewTimeout = time.Second
)

// failure is since when renewals fail, on the clock.
type failure struct {
	failing bool
	since   time.Duration
}

// renewLoop renews this node's sessions until ctx ends.
func (m *Manager) renewLoop(ctx context.Context) {
	var f failure
	for {
		wait := renewEvery
		if !m.renew(ctx, &f) {
			wait = retryEvery
		}
		if !clock.Sleep(ctx, wait) {
			return
		}
	}
}

// renew makes one renewal and tells whether it was taken.
func (m *Manager) renew(ctx context.Context, f *failure) bool {
	if m.idle() {
		m.renewed(f)
		return true
	}
	answer, err := m.renewAtLeader(ctx)
	if err == nil {
		m.notes.set(answer.Term, answer.Silent, m.opts.Now())
		m.renewed(f)
		return true
	}
	if ctx.Err() != nil {
		return false
	}
	m.metrics.failed.Inc()
	now := m.opts.Now()
	if !f.failing {
		f.failing, f.since = true, now
		m.log.Debug("sessions not renewed", "err", err)
	}
	if now-f.since >= m.opts.fenceAfter() {
		m.fence(ctx, err)
	}
	return false
}

// idle tells whether there is nothing to renew and nobody to hear of: no session in the
// state and no connection here that publishes.
func (m *Manager) idle() bool {
	return len(m.opts.State.SessionNodes()) == 0 && (m.opts.Connections == nil || m.opts.Connections.Publishing() == 0)
}

func (m *Manager) renewAtLeader(ctx context.Context) (liveness.SessionRenewalAnswer, error) {
	r := liveness.SessionRenewal{Node: m.opts.Node, Epoch: m.opts.Epoch}
	if m.opts.Connections != nil {
		r.Exceptions = m.opts.Connections.Exceptions()
		r.Exceptions = r.Exceptions[:min(len(r.Exceptions), liveness.MaxSessionExceptions)]
	}
	if m.term.Load() != nil {
		return m.HandleRenewal(r)
	}
	ctx, cancel := context.WithTimeout(ctx, renewTimeout)
	defer cancel()
	return m.opts.Cluster.RenewSessions(ctx, r)
}

// renewed ends a failure, and the fence.
func (m *Manager) renewed(f *failure) {
	f.failing = false
	if m.fenced.CompareAndSwap(true, false) {
		m.opts.Connections.Fence(false)
		m.log.Info("sessions renewed again: publishers are welcome")
	}
}

// fence sends the publishers elsewhere, if there is an elsewhere: without a leader that
// somebody knows moving would not help them.
func (m *Manager) fence(ctx context.Context, cause error) {
	if m.fenced.Load() || m.opts.Connections == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, renewTimeout)
	defer cancel()
	if !m.opts.Cluster.LeaderKnown(ctx) {
		return
	}
	m.fenced.Store(true)
	m.metrics.fences.Inc()
	m.log.Warn("sessions cannot be renewed here although there is a leader: publishers are sent elsewhere",
		"publishing", m.opts.Connections.Publishing(), "err", cause)
	m.opts.Connections.Fence(true)
}
