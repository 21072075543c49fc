package roster

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Action is what an operator does to a member.
type Action string

// The actions.
const (
	Remove   Action = "remove"
	Allow    Action = "allow"
	Promote  Action = "promote"
	Demote   Action = "demote"
	Transfer Action = "transfer-leader"
)

// Change is an operator's request. It travels to the leader as JSON, as does Plan on the way
// back: their field names are part of the peer protocol.
type Change struct {
	Action Action
	// ID names the member. A Transfer without one chooses the View's Successor.
	ID string
	// Force carries out a Remove or Demote that costs the quorum.
	Force bool
	// DryRun only makes the Plan.
	DryRun bool
	// Revision, unless 0, must be that of the member's record.
	Revision uint64
}

// Plan is what a Change does.
type Plan struct {
	// Member is the member before the change, State its state after it.
	Member        Member
	State         State
	Before, After Quorum
	// Cost puts Before and After into words: "can lose 1 more now, 0 after".
	Cost string
}

// Plan checks a change. The error is an ErrMemberNotFound, an ErrGuardFailed for another
// revision, an ErrInvalid for an unknown action, or an ErrMemberChange with the reason.
func (v View) Plan(c Change) (Plan, *registry.Error) {
	m, err := v.subject(c)
	if err != nil {
		return Plan{}, err
	}
	state, err := stateAfter(m, c.Action)
	if err != nil {
		return Plan{}, err
	}
	p := Plan{Member: m, State: state, Before: v.Quorum(), After: v.Quorum()}
	if c.Action != Allow {
		p.After = v.QuorumIf(m.ID, state == Voter)
	}
	p.Cost = v.cost(p.After)
	switch {
	case p.After.Voters == 0:
		return Plan{}, refuse("cannot %s %s: it is the last voter", c.Action, m.ID)
	case p.After.Voters < p.Before.Voters && p.After.Tolerance() < 0 && !c.Force:
		return Plan{}, refuse("cannot %s %s: %s; repair or remove the unhealthy members first", c.Action, m.ID, p.Cost)
	}
	return p, nil
}

// subject finds the member that a change is about.
func (v View) subject(c Change) (Member, *registry.Error) {
	if c.Action == Transfer && c.ID == "" {
		if m, found := v.Successor(); found {
			return m, nil
		}
		return Member{}, refuse("no other healthy voter can take the leadership")
	}
	m, found := v.Find(c.ID)
	if !found {
		return m, registry.ErrMemberNotFound.Because(fmt.Sprintf("no member %.64q; `rollcall members` lists them", c.ID))
	}
	if c.Revision != 0 && c.Revision != m.Revision {
		return m, registry.ErrGuardFailed.Because(fmt.Sprintf("member %s has revision %d", m.ID, m.Revision))
	}
	return m, nil
}

func stateAfter(m Member, a Action) (State, *registry.Error) {
	switch {
	case a == Remove:
		return Removed, nil
	case a == Allow && m.State == Removed:
		return Absent, nil
	case a == Allow:
		return m.State, nil
	case m.State == Removed:
		return 0, refuse("%s", Refusal(m.ID))
	case a == Demote:
		return Demoted, nil
	case a != Promote && a != Transfer:
		return 0, registry.Invalid("action", string(a), "is unknown")
	case !m.Healthy:
		return 0, refuse("%s does not answer or has not caught up; try again when it is healthy", m.ID)
	case a == Transfer && (!m.Votes || m.State != Voter):
		return 0, refuse("%s cannot lead without a vote; `rollcall members promote %s` gives it one", m.ID, m.ID)
	}
	return Voter, nil
}
