// Package members serves /api/v1/members: the list of the cluster's nodes and changes to it.
package members

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// Cluster shows and changes the members. Both methods bound their own time.
type Cluster interface {
	View(ctx context.Context) roster.View
	Change(ctx context.Context, c roster.Change) (roster.Plan, error)
}

// Endpoints returns the endpoints of the members.
func Endpoints(cluster Cluster) []rest.Endpoint {
	list := func(c *rest.Call, _ *struct{}) (apiv1.Members, error) { return listOf(cluster.View(c)), nil }
	return rest.Tagged("members",
		rest.JSON(rest.Get("/members", "listMembers", "List the members; needs no leader", request.Figures), list),
		changes[forcible](cluster, roster.Remove, "removeMember", "Remove a member and keep it out"),
		changes[Ref](cluster, roster.Allow, "allowMember", "Let a removed member join again"),
		changes[Ref](cluster, roster.Promote, "promoteMember", "Give a member a vote"),
		changes[forcible](cluster, roster.Demote, "demoteMember", "Take a member's vote"),
		changes[successor](cluster, roster.Transfer, "transferLeader", "Hand the leadership to another voter"),
	)
}

// input is the parameters of a change.
type input interface{ change() (roster.Change, error) }

// Ref selects the member to change. It is exported because only exported inputs can be embedded.
type Ref struct {
	ID     string `query:"id" required:"true" maxLength:"64"`
	DryRun bool   `query:"dryRun" doc:"Check the change and report its cost only."`
	rest.Conditional
}

func (r Ref) change() (roster.Change, error) {
	change := roster.Change{ID: r.ID, DryRun: r.DryRun}
	revision, err := r.Revision()
	if revision == nil {
		return change, err
	}
	if change.Revision = *revision; change.Revision == 0 { // to the roster, 0 is no condition
		err = registry.Invalid("If-Match", r.IfMatch, "must not be 0: only a member that exists can change")
	}
	return change, err
}

type forcible struct {
	Ref
	Force bool `query:"force" doc:"Do it even if it costs the quorum."`
}

func (f forcible) change() (roster.Change, error) {
	c, err := f.Ref.change()
	c.Force = f.Force
	return c, err
}

type successor struct {
	ID     string `query:"id" maxLength:"64" doc:"By default the healthy voter that is furthest."`
	DryRun bool   `query:"dryRun" doc:"Check the change only."`
}

func (s successor) change() (roster.Change, error) {
	return roster.Change{ID: s.ID, DryRun: s.DryRun}, nil
}

func changes[I input](cluster Cluster, action roster.Action, id, summary string) rest.Endpoint {
	op := rest.Post("/members/"+string(action), id, summary, request.AdminWrite)
	return rest.JSON(op, func(c *rest.Call, in *I) (apiv1.MemberChange, error) {
		change, err := (*in).change()
		if err != nil {
			return apiv1.MemberChange{}, err
		}
		change.Action = action
		plan, err := cluster.Change(c, change)
		result := apiv1.MemberChange{
			ID: plan.Member.ID, State: plan.State.String(), DryRun: change.DryRun,
			Before: quorumOf(plan.Before), After: quorumOf(plan.After), Cost: plan.Cost,
		}
		switch name := "member." + string(action); {
		case change.DryRun:
		case err != nil:
			c.Audit(name, change.ID, nil, nil, err)
		default:
			c.Audit(name, result.ID, memberOf(plan.Member), result, nil)
		}
		return result, err
	})
}

func listOf(view roster.View) apiv1.Members {
	list := apiv1.Members{Items: make([]apiv1.Member, len(view)), Quorum: quorumOf(view.Quorum())}
	for i, m := range view {
		list.Items[i] = memberOf(m)
	}
	return list
}

func memberOf(m roster.Member) apiv1.Member {
	out := apiv1.Member{
		ID: m.ID, Address: m.HTTPAddress, PeerAddress: m.Address, State: m.State.String(), Leader: m.Leader,
		Voter: m.Votes, Reachable: m.Reachable, Healthy: m.Healthy, Version: m.Version, FeatureLevel: m.Level,
		Lag: m.Lag, LastContact: m.LastContact.UTC().Truncate(time.Millisecond), Revision: m.Revision,
	}
	if m.Condition != roster.UnknownCondition {
		out.Condition = m.Condition.String()
	}
	if m.Since != 0 {
		out.Since = time.UnixMilli(m.Since).UTC()
	}
	return out
}

func quorumOf(q roster.Quorum) apiv1.Quorum {
	return apiv1.Quorum{Voters: q.Voters, Healthy: q.Healthy, Needed: q.Needed(), CanLose: q.Tolerance()}
}
