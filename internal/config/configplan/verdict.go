package configplan

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Verdict says whether the clients that a committed step is for have it. The rollout must list all listeners.
// The command line calls it for the rollout of a 1.4.0 node.
func Verdict(wait apiv1.ConfigWait, r apiv1.ConfigRollout) apiv1.ConfigVerdict {
	j := &judge{allowed: wait.Allow, rollout: r}
	if wait.Step != nil {
		j.step = *wait.Step
	}
	proof := waits.Proof{Change: j.inForce(), Members: j.members()}
	if r.Current == r.Total {
		proof.Consumers = waits.Proved()
	}
	out := waits.Decide(proof, apiv1.Rollout{})
	for _, w := range Obstacles(j.step, r) {
		if w.Code != apiv1.WarnLeftoverBeta || !wait.OwnBeta {
			waits.Require(&out, j.doubt(w.Code, w.Message))
		}
	}
	verdict := apiv1.ConfigVerdict{Done: out.Done, Failure: out.Failure, Pending: out.Incomplete, Doubts: j.doubts, Warnings: out.Warnings, LeftOut: out.Lost}
	for _, l := range r.Listeners {
		if l.Gray != nil {
			verdict.Gray++
		}
	}
	return verdict
}

// judge makes the parts of one verdict.
type judge struct {
	step    apiv1.ConfigStep
	rollout apiv1.ConfigRollout
	allowed []string
	// doubts are the names that were needed and are not allowed.
	doubts []string
}

// passes reports whether a doubt is allowed, and otherwise notes its name.
func (j *judge) passes(name string) bool {
	if slices.Contains(j.allowed, name) {
		return true
	}
	if !slices.Contains(j.doubts, name) {
		j.doubts = append(j.doubts, name)
	}
	return false
}

// doubt is pending unless it is allowed, because a client may renew its token or return, and somebody may end a beta.
func (j *judge) doubt(name, why string) waits.Part {
	if j.passes(name) {
		return waits.Excused(why)
	}
	return waits.Pending(why)
}

// members has a part for each member, the first for the one that has responded.
func (j *judge) members() []waits.Part {
	parts := []waits.Part{waits.Proved()}
	if j.rollout.Returning {
		parts[0] = j.doubt(apiv1.WarnAbsentMember, "the node has just restarted, and its listeners may be about to return")
	}
	for _, id := range j.rollout.Unanswered {
		if slices.Contains(j.rollout.Lost, id) || j.passes(apiv1.WarnAbsentMember) {
			parts = append(parts, waits.Lost(id))
		} else {
			parts = append(parts, waits.Pending(absentMemberText(id)))
		}
	}
	return parts
}

func absentMemberText(id string) string {
	return id + " does not respond, and may have listeners"
}

// inForce is the part that says that the step is still what its clients are served, and that a gray content has any.
func (j *judge) inForce() waits.Part {
	step, r := j.step, j.rollout
	if overtaken(step, r) {
		return waits.Pending("it has been changed again: see its history")
	}
	gets := func(l apiv1.ConfigListener) bool { return l.Gray != nil && l.Gray.Name == step.Gray.Name }
	if step.Gray == nil || step.Deletes() || slices.ContainsFunc(r.Listeners, gets) {
		return waits.Proved()
	}
	why := fmt.Sprintf("the gray content %s (%.200s) reaches no listener: 0 of %d get it, so nobody tries it", step.Gray.Name, step.Gray.Rule, r.Total)
	if step.Listeners != nil && step.Listeners.Reached > 0 {
		why += ". Its listeners have left since the plan, and its text may be the cause"
	}
	mayBeAbsent := isBeta(step) && slices.Contains(j.allowed, apiv1.WarnAbsentAddress)
	switch {
	case mayBeAbsent || j.passes(apiv1.WarnNoListener):
		return waits.Excused(why)
	case r.Returning || len(r.Unanswered) > len(r.Lost):
		return waits.Pending(why)
	}
	return waits.Refuted(why)
}
