package session

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// epochRetry is the time between two looks and attempts.
	epochRetry = time.Second
	// readyPoll is how often the node is asked whether it is ready.
	readyPoll      = 250 * time.Millisecond
	proposeTimeout = 5 * time.Second
)

// closeOtherEpochs closes the sessions of this node's other starts once the node was ready
// for the TTL and any extra grace of theirs, and is tried until none is left. Without any there
// is no log entry. The leader mostly comes first; this is for starts whose time begins anew
// because leaders lose their notes.
func (m *Manager) closeOtherEpochs(ctx context.Context) {
	served := service{stopwatch: stopwatch{last: m.opts.Now()}}
	if !m.serveFor(ctx, &served, m.opts.TTL) {
		return
	}
	lifetime := m.opts.TTL + m.graceOfOtherEpochs()
	failing := false
	for m.serveFor(ctx, &served, lifetime) && m.hasOtherEpochs() {
		proposing, cancel := context.WithTimeout(ctx, proposeTimeout)
		_, err := m.opts.Cluster.Propose(proposing, command.SessionCloseEpochs{Node: m.opts.Node, Epoch: m.opts.Epoch})
		cancel()
		switch {
		case err == nil:
			m.log.Info("sessions of earlier starts of this node closed", "epoch", m.opts.Epoch)
		case !failing && ctx.Err() == nil:
			failing = true // once, not at every attempt for as long as it lasts
			m.log.Warn("sessions of earlier starts of this node not closed yet, trying on", "err", err)
		}
		if !clock.Sleep(ctx, epochRetry) {
			return
		}
	}
}

// serveFor waits until this node is ready, has been so for d in all, and no postponement is left. It is false if ctx ends first.
func (m *Manager) serveFor(ctx context.Context, served *service, d time.Duration) bool {
	for {
		if m.opts.Ready() {
			served.stopwatch = served.at(m.opts.Now(), readyPoll, m.opts.fenceAfter())
			postponed := m.postpones(served)
			if served.total >= d && !postponed {
				return true
			}
		}
		if !clock.Sleep(ctx, readyPoll) {
			return false
		}
	}
}

// service is for how long this node has served.
type service struct {
	stopwatch
	// keepUntil is the total up to which leaders have said to keep sessions. It outlasts a new leader that starts all ages afresh.
	keepUntil time.Duration
}

// postpones tells whether the leader keeps sessions beyond the time that this node has served.
func (m *Manager) postpones(served *service) bool {
	if n := m.notes.get(m.opts.Now()); n.Returning > n.Age {
		served.keepUntil = min(served.total+n.Returning-n.Age, m.opts.TTL+maxReturn)
	}
	holdsBack := m.postponed.Load() && served.total < m.opts.TTL+maxPostponement
	return holdsBack || served.total < served.keepUntil
}

func (m *Manager) hasOtherEpochs() bool { return len(m.otherEpochs()) > 0 }

func (m *Manager) otherEpochs() []registry.SessionNode {
	return slices.DeleteFunc(slices.Clone(m.opts.State.SessionNodes()), func(n registry.SessionNode) bool {
		return n.Node != m.opts.Node || n.Epoch == m.opts.Epoch
	})
}

// graceOfOtherEpochs is the longest extra grace among the sessions of this node's other starts.
func (m *Manager) graceOfOtherEpochs() (longest time.Duration) {
	for _, n := range m.otherEpochs() {
		for _, ref := range m.opts.State.SessionsOf(n.Node, n.Epoch, math.MaxInt) {
			longest = max(longest, extraGrace(m.opts.State, ref.ID))
		}
	}
	return longest
}
