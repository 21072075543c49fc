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
	served := stopwatch{last: m.opts.Now()}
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
func (m *Manager) serveFor(ctx context.Context, served *stopwatch, d time.Duration) bool {
	for {
		if m.opts.Ready() {
			*served = served.at(m.opts.Now(), readyPoll, m.opts.fenceAfter())
			if served.total >= max(d, m.opts.TTL+m.postponement()) {
				return true
			}
		}
		if !clock.Sleep(ctx, readyPoll) {
			return false
		}
	}
}

// postponement is the most that the leader may add to the TTL now, by its last answer.
func (m *Manager) postponement() time.Duration {
	if n := m.notes.get(m.opts.Now()); n.Returning > n.Age {
		return maxReturn
	}
	if m.postponed.Load() {
		return maxPostponement
	}
	return 0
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
