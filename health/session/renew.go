package session

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/system/clock"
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
	// shedAt is the length of the failure at which clients were last sent away.
	shedAt time.Duration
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
	if !f.failing && m.idle() { // only a renewal ends a failure: the clients may have been shed
		m.slow.Store(m.opts.Now() < m.slowUntil)
		return true
	}
	began := m.opts.Now()
	r, excepted := m.renewal(began)
	answer, err := m.renewAtLeader(ctx, r)
	m.metrics.renewing.Add(max(m.opts.Now()-began, 0).Seconds())
	if err == nil {
		m.notes.set(answer, m.opts.Now())
		m.postponed.Store(answer.Postpones)
		m.noteSlowFleet(r, answer, m.opts.Now())
		if m.opts.Ready() { // a leader whose disk hangs still takes its own renewals
			m.excepted = excepted
		}
		m.renewed(f)
		return true
	}
	if ctx.Err() != nil {
		return false
	}
	m.metrics.failed.Inc()
	now := m.opts.Now()
	if !f.failing {
		*f = failure{failing: true, since: now}
		m.log.Debug("sessions not renewed", "err", err)
	}
	if now-f.since >= max(m.opts.fenceAfter(), f.shedAt+min(f.shedAt, m.longestStay())) {
		f.shedAt = now - f.since
		m.shed(err)
	}
	if now-f.since >= m.opts.fenceAfter() {
		m.fence(ctx, err)
	}
	if m.fenced.Load() && now-f.since > m.opts.TTL+maxReturn { // the others have a leader, and know more of the fleet
		m.slow.Store(false)
	}
	return false
}

// longestStay bounds the time between two sheds, and so how long a client that has come to a partitioned node uses its old lists.
// Such a node has few clients. Without any quorum all come back each time, so a large fleet is shed less often.
func (m *Manager) longestStay() time.Duration {
	const least, perClient, most = 16 * time.Second, 20 * time.Millisecond, time.Minute
	if m.opts.Connections == nil {
		return most
	}
	return min(max(least, time.Duration(m.opts.Connections.Connected())*perClient), most)
}

// idle tells whether there is nothing to renew and nobody to hear of: no session in the
// state and no connection here. A node with only subscribers renews too, to notice that it is cut off.
func (m *Manager) idle() bool {
	return len(m.opts.State.SessionNodes()) == 0 && (m.opts.Connections == nil || m.opts.Connections.Connected() == 0)
}

// renewal is what this node tells the leader at time now, and its exceptions if that succeeds.
func (m *Manager) renewal(now time.Duration) (r liveness.SessionRenewal, excepted exceptions) {
	r = liveness.SessionRenewal{Node: m.opts.Node, Epoch: m.opts.Epoch, Notes: m.notes.get(now)}
	if m.opts.Connections != nil {
		r.Exceptions = m.opts.Connections.Exceptions()
		r.Exceptions = r.Exceptions[:min(len(r.Exceptions), liveness.MaxSessionExceptions)]
	}
	r.HoldsBack = m.opts.Admission != nil && m.opts.Admission.HoldsBack()
	r.ExceptionAges, excepted = m.excepted.at(r.Exceptions, now, m.opts.fenceAfter())
	return r, excepted
}

func (m *Manager) renewAtLeader(ctx context.Context, r liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) {
	if m.term.Load() != nil {
		return m.HandleRenewal(r)
	}
	ctx, cancel := context.WithTimeout(ctx, renewTimeout)
	defer cancel()
	return m.opts.Cluster.RenewSessions(ctx, r)
}

// renewed ends a failure, the shedding that it began, and the fence.
func (m *Manager) renewed(f *failure) {
	if f.shedAt > 0 {
		m.opts.Connections.StopShedding()
	}
	*f = failure{}
	if m.fenced.CompareAndSwap(true, false) {
		m.opts.Connections.Fence(false)
		m.log.Info("sessions renewed again: clients are welcome")
	}
}

// shed makes clients try other nodes. A node that reaches no peer cannot tell a lost quorum
// from a partition behind which a leader is about to close its sessions. Clients can: they find
// the majority if there is one, and otherwise come back. See health/DESIGN.md.
func (m *Manager) shed(cause error) {
	if c := m.opts.Connections; c != nil && c.Connected() > 0 {
		m.log.Warn("sessions cannot be renewed: clients are asked to reconnect", "err", cause)
		c.Shed()
	}
}

// fence also refuses new clients, but only when a peer knows a leader: otherwise no node may be
// better off, and this one can still serve reads.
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
	m.log.Warn("sessions cannot be renewed here although there is a leader: clients are sent elsewhere",
		"connections", m.opts.Connections.Connected(), "err", cause)
	m.opts.Connections.Fence(true)
}
