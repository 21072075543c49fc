package membership

import (
	"cmp"
	"context"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
)

// change carries out an operator's request on the leader. ErrNotLeader means that nothing was
// changed and the next leader should be asked.
func (l *leader) change(ctx context.Context, c roster.Change) (roster.Plan, error) {
	view := l.survey(ctx, everyone)
	if ctx.Err() != nil || !l.Local.IsRaftLeader() {
		return roster.Plan{}, registry.ErrNotLeader
	}
	plan, refusal := view.Plan(c)
	if refusal != nil {
		return plan, refusal
	}
	m := plan.Member
	switch {
	case c.DryRun, c.Action == roster.Transfer && m.Leader, c.Action == roster.Allow && m.State != roster.Removed:
		return plan, nil
	case c.Action == roster.Transfer:
		return plan, l.handTo(ctx, m)
	case c.Action == roster.Allow:
		return plan, l.write(ctx, roster.Record{ID: m.ID, Revision: m.Revision})
	case m.Leader && plan.State != roster.Voter:
		return plan, cmp.Or[error](l.stepDown(ctx, view), registry.ErrNotLeader)
	}
	err := l.set(ctx, m.Record, plan.State)
	if plan.After.Tolerance() < 0 && l.State.Members().Get(m.ID).State == plan.State {
		// Forced: the record is committed, and the configuration follows when a quorum is back.
		return plan, nil
	}
	return plan, err
}

// stepDown hands the leadership to the best other voter.
func (l *leader) stepDown(ctx context.Context, view roster.View) error {
	plan, refusal := view.Plan(roster.Change{Action: roster.Transfer})
	if refusal != nil {
		return refusal
	}
	return l.handTo(ctx, plan.Member)
}

// handTo transfers the leadership. Success ends the term, so the term's end does not cancel it.
func (l *leader) handTo(ctx context.Context, m roster.Member) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), maintenance.Wait)
	defer cancel()
	to := serverOf(m.Record)
	if err := l.Transfer(ctx, &to); err != nil {
		return registry.ErrUncertain.Because("outcome unknown: " + err.Error())
	}
	return nil
}
