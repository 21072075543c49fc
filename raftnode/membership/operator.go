package membership

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
)

// Topic is the topic of the peer question that carries a roster.Change to the leader.
const Topic = "members"

const (
	// changeTimeout bounds a change: a survey, a transfer of leadership and two commits.
	changeTimeout = 8 * time.Second
	// leaderTimeout bounds the search for a leader; retryPause is the pause between attempts.
	leaderTimeout = 4 * time.Second
	retryPause    = 50 * time.Millisecond
)

// verdict is the leader's answer to a change. Index is its applied index afterwards.
type verdict struct {
	Plan  roster.Plan
	Index uint64
	Err   *registry.Error
}

// View asks every member how it is and returns all of them as this node sees them. It needs
// no leader and blocks for up to a second.
func (m *Manager) View(ctx context.Context) roster.View { return m.opts.survey(ctx, everyone) }

// Change has the leader carry out a change, from any node, and blocks for up to 8 s. Errors
// are those of roster.View.Plan, ErrNoLeader (nothing was changed) and
// ErrUncertain (the change may take effect).
func (m *Manager) Change(ctx context.Context, c roster.Change) (roster.Plan, error) {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	giveUp := time.Now().Add(leaderTimeout)
	for ctx.Err() == nil && time.Now().Before(giveUp) {
		v := m.askLeader(ctx, c)
		if v.Err == nil {
			return v.Plan, m.awaitEffect(ctx, c, v)
		}
		if !errors.Is(v.Err, registry.ErrNotLeader) {
			return roster.Plan{}, v.Err
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryPause):
		}
	}
	return roster.Plan{}, registry.ErrNoLeader
}

// awaitEffect waits until this node shows the change.
func (m *Manager) awaitEffect(ctx context.Context, c roster.Change, v verdict) error {
	if c.Action != roster.Transfer || c.DryRun {
		ctx, cancel := context.WithTimeout(ctx, progressTimeout)
		defer cancel()
		// The change is committed either way; a node that removed itself never hears of it.
		_ = m.opts.State.WaitApplied(ctx, v.Index)
		return nil
	}
	for view := m.opts.Observer.Load(); view.ID != v.Plan.Member.ID; view = m.opts.Observer.Load() {
		select {
		case <-view.Replaced():
		case <-ctx.Done():
			return registry.ErrUncertain.Because(v.Plan.Member.ID + " did not become the leader in time")
		}
	}
	return nil
}

// askLeader makes one attempt. The verdict is ErrNotLeader only if nothing was changed.
func (m *Manager) askLeader(ctx context.Context, c roster.Change) (v verdict) {
	leader := m.opts.Observer.Load()
	if leader.Self || leader.ID == "" {
		return m.decide(ctx, c)
	}
	connecting, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	client, err := m.opts.Peers.Connected(connecting, leader.Address)
	if err != nil {
		return verdict{Err: registry.ErrNotLeader}
	}
	question, _ := json.Marshal(c) // plain values always have a JSON form
	resp, err := client.Ask(ctx, &peerpb.AskRequest{Topic: Topic, Question: question})
	if err == nil {
		err = json.Unmarshal(resp.Answer, &v)
	}
	if err != nil {
		return verdict{Err: registry.ErrUncertain.Because("outcome unknown: ask " + leader.ID + ": " + err.Error())}
	}
	return v
}

// Answer handles Topic for another node. It never forwards.
func (m *Manager) Answer(ctx context.Context, question []byte) ([]byte, error) {
	return gather.Answer(question, "read membership change", func(c roster.Change) verdict { return m.decide(ctx, c) })
}

// decide carries out a change if this node leads.
func (m *Manager) decide(ctx context.Context, c roster.Change) verdict {
	v, err := serially(ctx, m, func(ctx context.Context, l *leader) verdict {
		plan, err := l.change(ctx, c)
		if err != nil {
			return verdict{Err: proposer.AsError(err)}
		}
		return verdict{Plan: plan, Index: l.State.Applied()}
	})
	if err != nil {
		return verdict{Err: proposer.AsError(err)}
	}
	return v
}
