package configs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// This file words drafts for people.

func draftAuthor(d apiv1.ConfigDraft) string {
	return cmp.Or(d.Author.User, d.Author.Address, "someone")
}

func draftState(d apiv1.ConfigDraft) string {
	if d.Stale {
		return "stale"
	}
	return "ready"
}

func draftText(d apiv1.ConfigDraft) string {
	return fmt.Sprintf("draft %d by %s: %s in namespace %s", d.ID, draftAuthor(d), changesText(d), d.Namespace)
}

// changesText names the first changes of a draft.
func changesText(d apiv1.ConfigDraft) string {
	const most = 3
	var parts []string
	for _, c := range d.Changes[:min(len(d.Changes), most)] {
		parts = append(parts, changeText(c))
	}
	more := len(d.Changes) - most
	if d.Decision != nil {
		more = d.Decision.Keys - len(d.Changes)
	}
	if more > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(parts, ", ")
}

// changeText calls a publish by its command, set, so that a draft does not read as if it were published.
func changeText(c apiv1.ConfigDraftChange) string {
	text := strings.Replace(c.Action, apiv1.ConfigPublish, "set", 1) + " " + name(c.ConfigKey)
	if c.Gray != nil {
		text += " (gray content " + c.Gray.Name + ")"
	}
	return text
}

// showReview writes all that an approval would change. The warnings come last, where a long diff does not hide them.
func (s session) showReview(ctx context.Context, w io.Writer, r apiv1.ConfigDraftReview) error {
	differences, err := s.draftDifferences(ctx, r)
	if err != nil {
		return err
	}
	plan := output.Render(func(t *output.Text) {
		t.Line("Draft %d by %s, %s ago, for namespace %s: %s", r.ID, author(r.Author), output.Age(r.Time), namespacesText(r.Namespaces), draftState(r.ConfigDraft))
		if r.Reason != "" {
			t.Line("Reason: %s", r.Reason)
		}
		for i, c := range r.Changes {
			t.Line("%s", changeText(c))
			for _, fact := range slices.Concat(effectFacts(c, r.Steps[i], r.Texts[i]), contentFacts(r.Steps[i], r.Texts[i])) {
				t.Line("  %s", fact)
			}
		}
	})
	var diffs strings.Builder
	masked, err := s.renderDiffs(&diffs, differences...)
	if err != nil {
		return err
	}
	// Also in a pipe, such as to tee or a pager, a control character must not hide a line from the reviewer.
	if _, err := io.WriteString(w, plan+forTerminal(diffs.String())); err != nil {
		return err
	}
	for _, step := range r.Steps {
		s.noteStep(name(step.ConfigKey), step)
	}
	s.noteLent(r.Namespaces, r.Steps)
	s.noteUnanswered(r.Unanswered)
	s.noteMasked(masked)
	return nil
}

// effectFacts say what a change replaces, and who would get it.
func effectFacts(c apiv1.ConfigDraftChange, step apiv1.ConfigStep, texts apiv1.ConfigDraftTexts) (facts []string) {
	if c.Stale != "" {
		return []string{"stale: " + c.Stale}
	}
	if step.Outcome == apiv1.StepCreated && texts.Old == nil {
		facts = append(facts, "creates a new configuration")
	}
	if step.Source != nil {
		facts = append(facts, fmt.Sprint("has the content of revision ", step.Source.Revision))
	}
	if effect := effectText(step); effect != "" {
		facts = append(facts, effect)
	}
	switch {
	case step.Listeners == nil:
		facts = append(facts, "its listeners were not counted")
	case step.Listeners.Total == 0:
		facts = append(facts, "no client listens to it")
	case step.Outcome == apiv1.StepDeleted && step.Gray == nil:
		facts = append(facts, "IT IS IN USE: "+output.Count(step.Listeners.Total, "listener")+" would be left without a content")
	}
	switch {
	case step.Gray == nil:
	case step.Outcome == apiv1.StepDeleted:
		facts = append(facts, "its clients return to the formal content, or to another gray one that matches")
	default:
		facts = append(facts, "only for clients with "+audience(*step.Gray))
	}
	if old := step.Replaces; old != nil && old.Gray != nil {
		facts = append(facts, "until now for clients with "+audience(*old.Gray))
	}
	for _, v := range texts.Removes {
		facts = append(facts, fmt.Sprintf("also ends the gray content %s (%s), revision %d by %s", v.Gray.Name, audience(*v.Gray), v.Revision, author(v.Author)))
	}
	return facts
}

// contentFacts say what a diff does not show of a new content.
func contentFacts(step apiv1.ConfigStep, texts apiv1.ConfigDraftTexts) (facts []string) {
	after := texts.NewAttributes
	if after == nil {
		return nil
	}
	var before apiv1.ConfigVersion
	if texts.Old != nil {
		before = *texts.Old
	}
	newGray := step.Gray != nil && before.Gray == nil // the formal content keeps its attributes
	facts = attributeChanges(before.ConfigAttributes, *after, newGray)
	if texts.Old != nil && texts.OldEncryptedDataKey != texts.NewEncryptedDataKey {
		facts = append(facts, "the encrypted data key changes")
	}
	if before.MD5 == config.MD5(texts.NewText) {
		facts = append(facts, "the text stays the same")
	}
	aboutSyntax := func(w apiv1.ConfigWarning) bool { return w.Code == apiv1.WarnSyntax || w.Code == apiv1.WarnType }
	switch {
	case step.Outcome == apiv1.StepRefused || config.Encrypted(step.DataID):
		return append(facts, "syntax check: not made")
	case slices.ContainsFunc(step.Warnings, aboutSyntax):
		return append(facts, "syntax check: see the warning")
	}
	return append(facts, "syntax check: no warnings")
}

// draftDifferences have both texts of each change.
func (s session) draftDifferences(ctx context.Context, r apiv1.ConfigDraftReview) ([]difference, error) {
	differences := make([]difference, len(r.Changes))
	for i, texts := range r.Texts {
		k := r.Changes[i].ConfigKey
		d := difference{ConfigKey: k, from: side{label: "/dev/null"}, to: side{label: "/dev/null"}}
		if texts.Old != nil {
			d.from = side{label: label(k, texts.Old.Revision), content: texts.OldText}
		}
		if texts.Omitted {
			old, err := s.get(ctx, k, "revision", fmt.Sprint(texts.Old.Revision))
			if err != nil {
				return nil, err
			}
			d.from.content = old.Content
		}
		if texts.NewAttributes != nil {
			d.to = side{label: fmt.Sprintf("%s (draft %d)", k, r.ID), content: texts.NewText}
		}
		differences[i] = d
	}
	return differences, nil
}
