package session

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/clock"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

const (
	// epochRetry is the time between two looks and attempts.
	epochRetry = time.Second
	// readyPoll is how often the node is asked whether it is ready.
	readyPoll      = 250 * time.Millisecond
	proposeTimeout = 5 * time.Second
)

// closeOtherEpochs closes the sessions of this node's other starts once the node was ready
// for the TTL, and is tried until none is left. Without any there is no log entry. Not
// earlier: Nacos' Python clients publish again up to half a minute after their connection
// broke. The leader mostly comes first; this is for starts whose time begins anew because
// leaders change.
func (m *Manager) closeOtherEpochs(ctx context.Context) {
	for !m.opts.Ready() {
		if !clock.Sleep(ctx, readyPoll) {
			return
		}
	}
	if !clock.Sleep(ctx, m.opts.TTL) {
		return
	}
	failing := false
	for m.hasOtherEpochs() {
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

func (m *Manager) hasOtherEpochs() bool {
	return slices.ContainsFunc(m.opts.State.SessionNodes(), func(n registry.SessionNode) bool {
		return n.Node == m.opts.Node && n.Epoch != m.opts.Epoch
	})
}
