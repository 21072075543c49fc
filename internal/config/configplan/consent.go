package configplan

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Decide gives a plan its stops, questions and errors. It reads only what the plan shows, so the command line can call it
// for the plan of a 1.4.0 node.
func Decide(plan *apiv1.ConfigPlan) { decision{ConfigPlan: plan}.make() }

// DecideApproval is Decide for the review of a draft. A reviewer cannot force a text, so its errors are stops,
// and every other warning stops one who is strict.
func DecideApproval(plan *apiv1.ConfigPlan) { decision{ConfigPlan: plan, approval: true}.make() }

type decision struct {
	*apiv1.ConfigPlan
	approval bool
}

func (d decision) make() {
	d.Stops = []apiv1.Stop{}
	ownBetas := OwnBetas(d.Steps)
	changed := map[string]bool{}
	for _, step := range d.Steps {
		if !isDue(step) && step.Outcome != apiv1.StepUnchanged {
			continue
		}
		changed[step.Namespace] = changed[step.Namespace] || isDue(step)
		for _, w := range step.Warnings {
			if w.Code != apiv1.WarnLeftoverBeta || !ownBetas[step.ConfigKey] {
				d.add(d.listFor(step, w), w.Code, d.subject(step, w.Code)+w.Text())
			}
		}
		for _, id := range d.Unanswered {
			if !slices.Contains(d.Lost, id) && !step.Hidden {
				d.add(d.listForDoubt(step), apiv1.WarnAbsentMember, absentMemberText(id))
			}
		}
		d.ask(step)
	}
	for _, target := range d.Namespaces {
		for _, meant := range target.NameOf {
			if changed[target.ID] {
				d.add(&d.Stops, apiv1.StopNamespaceName, mistakes.DisplayNameText(target.ID, meant))
			}
		}
	}
}

// isDue reports whether a step changes something, or will once its stops are allowed.
func isDue(step apiv1.ConfigStep) bool {
	return step.Changes() || step.Error != nil && step.Error.Field == fieldAllow
}

// OwnBetas are the keys whose beta is among some steps, as in an import. Such a beta is no leftover.
func OwnBetas(steps []apiv1.ConfigStep) map[apiv1.ConfigKey]bool {
	keys := map[apiv1.ConfigKey]bool{}
	for _, step := range steps {
		if isBeta(step) && (isDue(step) || step.Outcome == apiv1.StepUnchanged) {
			keys[step.ConfigKey] = true
		}
	}
	return keys
}

// listFor is the list that a warning belongs to, or nil if it stops nobody.
func (d decision) listFor(step apiv1.ConfigStep, w apiv1.ConfigWarning) *[]apiv1.Stop {
	switch {
	case w.Code == apiv1.WarnNote:
		return nil
	case apiv1.Stop{Name: w.Code}.AboutDelivery():
		return d.listForDoubt(step)
	case harms(step, w.Code), w.Fatal && d.approval:
		return &d.Stops
	case w.Fatal:
		return &d.Errors
	case d.approval, w.Code == apiv1.WarnLostCanary, w.Code == apiv1.WarnSyntax, w.Code == apiv1.WarnType:
		return &d.StrictStops
	case w.Code == apiv1.WarnNoListener && !isBeta(step): // a beta may carry the repair for a canary that is down
		return &d.WaitStops
	}
	return nil
}

// listForDoubt keeps the clients of an unchanged configuration from stopping a caller who does not wait for them.
func (d decision) listForDoubt(step apiv1.ConfigStep) *[]apiv1.Stop {
	if isDue(step) || len(step.Stays) > 0 {
		return &d.StrictStops
	}
	return &d.WaitStops
}

// harms reports whether a warning is about what the step itself would do. A rollback is a repair, which nothing may block.
func harms(step apiv1.ConfigStep, code string) bool {
	if !isDue(step) || step.Action == apiv1.ConfigRollback {
		return false
	}
	switch code {
	case apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace, apiv1.WarnUntried:
		return true
	case apiv1.WarnLostCanary: // fewer addresses count too, since they would hide the loss from the next step
		sameClients := isBeta(step) && slices.Equal(grayOf(step).Addresses(), replacedGray(step).Addresses())
		return !sameClients
	}
	return false
}

// ask adds the question of a deletion that may take a content from a client, or that erases a history, and that of
// a rollback that undoes another. The command line takes a named revision as the answer to the last.
func (d decision) ask(step apiv1.ConfigStep) {
	if step.Action == apiv1.ConfigPurge {
		d.add(&d.Questions, apiv1.QuestionPurge, fmt.Sprintf("the history of %s is erased too", step.ConfigKey))
	}
	for _, w := range step.Warnings {
		if step.Action == apiv1.ConfigRollback && w.Code == apiv1.WarnNote && w.Revision != 0 {
			d.add(&d.Questions, apiv1.QuestionUndoRollback, w.Message)
		}
	}
	if step.Outcome != apiv1.StepDeleted {
		return
	}
	switch l := step.Listeners; {
	case l != nil && (l.Reached > 0 || l.Total > 0 && step.Gray == nil):
		d.add(&d.Questions, apiv1.QuestionInUse, fmt.Sprintf("%s is in use", step.ConfigKey))
	case l == nil || len(d.Unanswered) > 0:
		d.add(&d.Questions, apiv1.QuestionInUse, fmt.Sprintf("%s may be in use: not all its listeners are known", step.ConfigKey))
	}
}

// subject names the step that a warning is about, if there are several.
func (d decision) subject(step apiv1.ConfigStep, code string) string {
	if len(d.Steps) == 1 || code == apiv1.WarnSimilarNamespace {
		return ""
	}
	return step.Group + "/" + step.DataID + ": "
}

// add drops the repeats of a stop that is about a member or a namespace.
func (d decision) add(list *[]apiv1.Stop, name, message string) {
	stop := apiv1.Stop{Name: name, Message: message}
	shared := name == apiv1.WarnAbsentMember || name == apiv1.WarnSimilarNamespace
	if list == nil || shared && slices.Contains(*list, stop) {
		return
	}
	*list = append(*list, stop)
}
