package configs

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// memberTimeout is how long a command waits for a member that does not respond. Without --strict it then goes on, since
// an incident must not block a repair.
const memberTimeout = 5 * time.Second

// decide says whether the clients that a committed step is for have it. It runs here, not in a node, so that it also works
// with the nodes of earlier releases. overdue says that members have had their time.
func (s session) decide(step apiv1.ConfigStep, r apiv1.ConfigRollout, overdue bool) apiv1.Rollout {
	proof := waits.Proof{Change: s.inForce(step, r), Members: []waits.Part{waits.Proved()}} // that is the member which has responded
	if r.Current == r.Total {
		proof.Consumers = waits.Proved()
	}
	for _, id := range r.Unanswered {
		part := waits.Pending(absentMemberText(id))
		if slices.Contains(r.Lost, id) || overdue && !s.stopsAt(stopAbsentMember) {
			part = waits.Lost(id)
		}
		proof.Members = append(proof.Members, part)
	}
	verdict := waits.Decide(proof, apiv1.Rollout{})
	for _, obstacle := range s.obstacles(step, r) {
		part := waits.Excused(obstacle.Message)
		if s.stopsAt(obstacle.Code) {
			part = waits.Pending(obstacle.Message)
		}
		waits.Require(&verdict, part)
	}
	return verdict
}

func absentMemberText(id string) string {
	return id + " does not respond, and may have listeners"
}

// inForce is the part that says that a step is still what its clients are served, and that a gray content has any.
func (s session) inForce(step apiv1.ConfigStep, r apiv1.ConfigRollout) waits.Part {
	if configplan.Overtaken(step, r) {
		return waits.Pending(fmt.Sprintf("it has been changed again: see rollcall configs history %s -n %s", name(step.ConfigKey), step.Namespace))
	}
	gets := func(l apiv1.ConfigListener) bool { return l.Gray != nil && l.Gray.Name == step.Gray.Name }
	if step.Gray == nil || step.Deletes() || slices.ContainsFunc(r.Listeners, gets) {
		return waits.Proved()
	}
	why := fmt.Sprintf("the gray content %s (%s) reaches no listener: 0 of %d get it, so nobody tries it", step.Gray.Name, audience(*step.Gray), r.Total)
	if step.Listeners != nil && step.Listeners.Reached > 0 {
		why += ". Its listeners have left since the plan, and its text may be the cause"
	}
	switch {
	case r.Total > len(r.Listeners):
		return waits.Pending()
	case s.allows(apiv1.WarnNoListener), isBeta(step.Gray) && s.allows(apiv1.WarnAbsentAddress):
		return waits.Excused(why)
	case len(r.Unanswered) > len(r.Lost):
		return waits.Pending(why)
	}
	return waits.Refuted(fmt.Sprintf("%s.\nrollcall configs listeners %s -n %s -o yaml shows their addresses, tags and labels", why, name(step.ConfigKey), step.Namespace))
}
