package configs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// namespaceText names a namespace, and says if it is new.
func namespaceText(t apiv1.ConfigTarget) string {
	switch {
	case t.New:
		return t.ID + " (new)"
	case t.Name != "":
		return fmt.Sprintf("%s (%q)", t.ID, t.Name)
	}
	return t.ID
}

func namespacesText(targets []apiv1.ConfigTarget) string {
	names := make([]string, len(targets))
	for i, t := range targets {
		names[i] = namespaceText(t)
	}
	return cli.SomeOf(names, len(names), ", ")
}

// effectText says which revision a step replaces, which attributes it changes and how many listeners it reaches. It may be empty.
func effectText(step apiv1.ConfigStep) string {
	var parts []string
	if v := step.Replaces; v != nil && step.Changes() {
		verb := "replaces"
		if step.Outcome == apiv1.StepDeleted {
			verb = "ends"
		}
		parts = append(parts, fmt.Sprintf("%s revision %d by %s, %s", verb, v.Revision, cmp.Or(author(v.Author), "an unknown author"), output.Cell(v.Time)))
		if v.Reason != "" {
			parts[0] += fmt.Sprintf(" (%.80q)", v.Reason)
		}
	}
	if step.Attributes != nil && step.Replaces != nil && step.Changes() {
		parts = append(parts, attributeChanges(step.Replaces.ConfigAttributes, *step.Attributes, false)...)
	}
	if l := step.Listeners; l != nil && (l.Total > 0 || step.Gray != nil) {
		parts = append(parts, fmt.Sprintf("reaches %d of %s", l.Reached, output.Count(l.Total, "listener")))
	}
	return strings.Join(parts, "; ")
}

// attributeChanges words the attributes that differ. With onlyGiven, one that becomes empty does not count.
func attributeChanges(before, after apiv1.ConfigAttributes, onlyGiven bool) (changes []string) {
	for _, a := range []struct{ name, before, after string }{
		{"type", before.Type, after.Type}, {"app", before.AppName, after.AppName}, {"description", before.Description, after.Description},
		{"tags", before.Tags, after.Tags}, {"use", before.Use, after.Use}, {"effect", before.Effect, after.Effect}, {"schema", before.Schema, after.Schema},
	} {
		if a.before == a.after || onlyGiven && a.after == "" {
			continue
		}
		changes = append(changes, fmt.Sprintf("%s: %q becomes %q", a.name, a.before, a.after))
	}
	return changes
}

// noteStep tells what keeps a step from listeners, and its warnings. subject goes before each line, unless it is empty.
// It leaves out the warnings that are among some stops, which are about to be listed.
func (s session) noteStep(subject string, step apiv1.ConfigStep, stops ...apiv1.Stop) {
	if subject != "" {
		subject += ": "
	}
	if step.Canaries != nil {
		s.Note("%sThe gray text is cached by %s.", subject, output.Count(step.Canaries.Holders, "listener"))
	}
	for _, stay := range step.Stays {
		whom := "its clients"
		if step.Listeners != nil {
			whom = "its " + output.Count(stay.Listeners, "listener")
		}
		s.Note("%sThe gray content %s stays, so this content does not reach %s (%s).", subject, stay.Name, whom, audience(stay.ConfigGray))
	}
	for _, w := range step.Warnings {
		listed := slices.ContainsFunc(stops, func(stop apiv1.Stop) bool { return strings.HasSuffix(stop.Message, w.Text()) })
		switch {
		case listed:
		case w.Code != apiv1.WarnNote:
			s.Note("%sWarning: %s", subject, w.Text())
			s.warned[warning{step.ConfigKey, w.Text()}] = true
		case step.Changes():
			s.Note("%sNote: %s", subject, w.Text())
		}
	}
}

type warning struct {
	key  apiv1.ConfigKey
	text string
}

// warnOnce prints a warning about a key, unless the command has done so.
func (s session) warnOnce(subject string, k apiv1.ConfigKey, text string) {
	if s.isNews(k, text) {
		s.Note("%sWarning: %s", subject, text)
	}
}

// isNews is true only the first time.
func (s session) isNews(k apiv1.ConfigKey, text string) bool {
	told := s.warned[warning{k, text}]
	s.warned[warning{k, text}] = true
	return !told
}

// noteLent names the namespaces that the steps change, and whose services another site mirrors.
func (s session) noteLent(targets []apiv1.ConfigTarget, steps []apiv1.ConfigStep) {
	for _, t := range targets {
		if t.Lent && slices.ContainsFunc(steps, func(step apiv1.ConfigStep) bool { return step.Namespace == t.ID && step.Changes() }) {
			s.Note("Namespace %s is exported over a link, but the other site does not get its configurations. "+
				"Make the change there too; rollcall configs diff -A --to-context NAME compares the sites.", t.ID)
		}
	}
}

// noteOne tells the plan, or the result, of a single change.
func (s session) noteOne(plan apiv1.ConfigPlan) {
	if len(plan.Steps) == 0 {
		return
	}
	if effect := effectText(plan.Steps[0]); effect != "" {
		s.Note("In namespace %s this %s.", namespacesText(plan.Namespaces), effect)
	} else {
		s.Note("Namespace: %s.", namespacesText(plan.Namespaces))
	}
	s.noteStep("", plan.Steps[0], s.Unmet(s.stopsOf(plan))...)
	s.noteLent(plan.Namespaces, plan.Steps)
	s.noteUnanswered(plan.Unanswered)
}
