package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// entry is one change among many. Its change names namespace and group.
type entry struct {
	change apiv1.ConfigChange
	// label names where it comes from, such as a file. It may be empty.
	label string
	// copied is the size of what a clone copies.
	copied int
	step   apiv1.ConfigStep
	// at is the place of a due entry among all.
	at int
}

func (e entry) load() config.Load {
	return configplan.SizeOf(e.change).Plus(config.Load{Bytes: e.copied})
}

func (e entry) leftOut() bool { return isLeftOut(e.step) }

// batch is many changes, on their way from the plan to the listeners.
type batch struct {
	session
	entries []entry
	// planned has the plans of all pieces. The entries have their own copies of its steps.
	planned apiv1.ConfigPlan
	// complete is set by store once all that was due is committed.
	complete bool
}

// planBatch plans any number of changes.
func (s session) planBatch(ctx context.Context, entries []entry) (*batch, error) {
	if err := s.exempt(entries); err != nil {
		return nil, err
	}
	planned, err := s.planPieces(ctx, entries)
	if err != nil {
		return nil, err
	}
	for i, step := range planned.Steps {
		entries[i].step = step
	}
	b := &batch{session: s, entries: entries, planned: planned}
	if b.given("draft") && b.logEntries() > 1 {
		return nil, cli.Usagef("these %d changes are too large for a draft, which holds 1 MiB and is never split. Nothing was stored: "+
			"draft fewer at a time, or ask somebody who may publish", len(b.due()))
	}
	b.noteTwins()
	return b, nil
}

// tell has nothing to do, because show comes before the stops.
func (b *batch) tell() {}

// planAgain covers the entries that are not left out.
func (b *batch) planAgain(ctx context.Context) (apiv1.ConfigPlan, error) {
	return b.planPieces(ctx, slices.DeleteFunc(slices.Clone(b.entries), entry.leftOut))
}

// noteTwins names new namespaces that differ from each other only in case.
func (b *batch) noteTwins() {
	first := map[string]string{}
	for _, t := range b.planned.Namespaces {
		if folded := strings.ToLower(t.ID); t.New && first[folded] == "" {
			first[folded] = t.ID
		} else if t.New {
			b.Note("The namespaces %s and %s are both new and differ only in case. Ids are case-sensitive, so they stay two; "+
				"--%s and -n put one into the other.", first[folded], t.ID, fromNamespaceFlag)
		}
	}
}

func changesOf(entries []entry) []apiv1.ConfigChange {
	changes := make([]apiv1.ConfigChange, len(entries))
	for i, e := range entries {
		changes[i] = e.change
	}
	return changes
}

// nameOf is GROUP/DATAID, with the namespace if there are several and with the name of a gray content.
func (b *batch) nameOf(e entry) string {
	text := e.change.Group + "/" + e.change.DataID
	if len(b.planned.Namespaces) > 1 {
		text = e.change.Namespace + "/" + text
	}
	if e.change.Gray != nil {
		text += " (gray content " + e.change.Gray.Name + ")"
	}
	return text
}

// due are the entries that change something, each bound to the revisions that the plan has shown.
func (b *batch) due() (due []entry) {
	changed := map[apiv1.ConfigKey]bool{}
	for i, e := range b.entries {
		if e.at = i; !e.step.Changes() {
			continue
		}
		if !e.step.Hidden {
			e.change.SkipExisting, e.change.IfRevision = false, revisionOf(e.step.Replaces)
		}
		if !changed[e.step.ConfigKey] { // or an earlier log entry of this batch would count as a change
			e.change.AsOf = e.step.AsOf
		}
		changed[e.step.ConfigKey] = true
		if from := e.change.From; from != nil && e.step.Source != nil {
			e.change.From = &apiv1.ConfigSource{Namespace: from.Namespace, Group: from.Group, DataID: from.DataID, Revision: e.step.Source.Revision}
		}
		due = append(due, e)
	}
	return due
}

// logEntries is the number of those that the changes take.
func (b *batch) logEntries() int { return len(config.Split(b.due(), entry.load, config.Load{})) }

var actionOfOutcome = map[string]string{apiv1.StepCreated: actionCreate, apiv1.StepUpdated: actionUpdate, apiv1.StepDeleted: actionDelete}

// show prints the plan for people; scripts get it with the result. skipped never got into the plan.
func (b *batch) show(skipped []apiv1.ConfigImportItem) error {
	if len(b.planned.Namespaces) > 0 {
		b.Note("Plan for namespace %s:", namespacesText(b.planned.Namespaces))
	}
	if b.Format == output.Table {
		err := b.Print(nil, func(t *output.Text) {
			for _, e := range b.entries {
				if effect := effectText(e.step); e.step.Changes() && effect != "" {
					t.Row(actionOfOutcome[e.step.Outcome], b.nameOf(e), effect)
				} else if e.step.Changes() {
					t.Row(actionOfOutcome[e.step.Outcome], b.nameOf(e))
				}
			}
			for _, item := range slices.Concat(b.items(), skipped) {
				if item.Outcome == apiv1.ImportSkipped {
					t.Line("skip    %s: %s", item.Name, item.Reason)
				}
			}
		})
		if err != nil {
			return err
		}
	}
	var steps []apiv1.ConfigStep
	stops := b.Unmet(b.stopsOf(b.planned))
	for _, e := range b.entries {
		if e.step.Outcome != apiv1.StepRefused {
			b.noteStep(b.nameOf(e), e.step, stops...)
			steps = append(steps, e.step)
		}
	}
	b.noteLent(b.planned.Namespaces, steps)
	b.noteUnanswered(b.planned.Unanswered)
	if n := b.logEntries(); n > 1 {
		b.Note("This is too large for one log entry and takes %d. It is not all or nothing: after a failure, run the command again.", n)
	}
	return nil
}

func (b *batch) items() []apiv1.ConfigImportItem {
	items := make([]apiv1.ConfigImportItem, len(b.entries))
	for i, e := range b.entries {
		items[i] = e.step.Imported(b.nameOf(e))
	}
	return items
}

// differences are the changes with both of their sides. The result is not nil.
func (b *batch) differences() []difference {
	differences := []difference{}
	for i, e := range b.entries {
		if !e.step.Changes() {
			continue
		}
		d := difference{ConfigKey: e.step.ConfigKey, Action: actionOfOutcome[e.step.Outcome], Step: &b.entries[i].step}
		if e.step.Replaces != nil {
			d.from = storedSide(d.ConfigKey, *e.step.Replaces)
		}
		if e.step.Source != nil {
			d.to = storedSide(apiv1.ConfigKey(configplan.SourceOf(e.change)), *e.step.Source)
		} else {
			d.to = side{label: cmp.Or(e.label, b.nameOf(e)), md5: e.step.MD5, content: e.change.Content}
		}
		differences = append(differences, d)
	}
	return differences
}

// showDiffs does what --diff asks for.
func (b *batch) showDiffs(ctx context.Context, differences []difference) error {
	if !b.given("diff") {
		return nil
	}
	if err := b.addDiffs(ctx, differences); err != nil || b.Format != output.Table {
		return err
	}
	return b.writeDiffs(b.W, differences...)
}

// commitAll sends the changes in turn and returns the number of those that were committed.
func (b *batch) commitAll(ctx context.Context) (done int, err error) {
	due := b.due()
	progress := b.Progress("storing").Of(len(due), "change")
	defer progress.End()
	pieces := config.Split(due, entry.load, config.Load{})
	for _, piece := range pieces {
		result, err := b.commit(ctx, changesOf(piece)...)
		switch {
		case err != nil && done == 0:
			return 0, err
		case errors.Is(err, api.ErrUnavailable): // whose exit code would say that nothing was changed
			return done, cli.Exitf(cli.ExitFailure, "stopped after %d of %d changes: %v", done, len(due), err)
		case err != nil:
			return done, fmt.Errorf("stopped after %d of %d changes: %w", done, len(due), err)
		}
		for i, step := range result.Steps {
			b.correct(piece[i], step)
		}
		done += len(piece)
		progress.Add(len(piece))
		if len(pieces) > 1 {
			b.Note("%d of %d changes applied.", done, len(due))
		}
	}
	return done, nil
}

// correct takes over what the plan could not know: the outcome for a key that the caller may not read, and a gray
// release that began meanwhile.
func (b *batch) correct(planned entry, done apiv1.ConfigStep) {
	if done.Outcome == planned.step.Outcome && len(done.Stays) <= len(planned.step.Stays) {
		return
	}
	done.Warnings = nil
	b.entries[planned.at].step = done
	b.noteStep(b.nameOf(planned), done)
}

// awaited are the steps that --wait covers. Unchanged entries count too: a run that is repeated after a missed
// --wait has nothing left to change.
func (b *batch) awaited() (steps []apiv1.ConfigStep) {
	for _, e := range b.entries {
		if !e.leftOut() {
			steps = append(steps, e.step)
		}
	}
	return steps
}

// store is the end of an import or a clone: it shows the plan, asks, stores what it can and names the rest.
// committed says that the user has agreed, also if nothing was left to change. verb begins the result.
func (b *batch) store(ctx context.Context, verb string, skipped []apiv1.ConfigImportItem) (committed bool, err error) {
	if err := b.show(skipped); err != nil {
		return false, err
	}
	if err := b.showDiffs(ctx, b.differences()); err != nil {
		return false, err
	}
	if err := b.pass(ctx, b, b.planned); err != nil {
		return false, err
	}
	if b.given("draft") && !b.given("dry-run") {
		return false, cmp.Or(b.proposeAll(ctx), b.errSkipped(b.items()))
	}
	result, where := apiv1.ConfigImport{Entries: b.logEntries(), Unanswered: b.planned.Unanswered}, namespacesText(b.planned.Namespaces)
	if committed = !b.given("dry-run"); !committed {
		verb = "Planned"
	} else if changes := len(b.due()); changes > 0 {
		if err := b.confirm(ctx, b, b.planned, fmt.Sprintf("Store %s in namespace %s?", output.Count(changes, "configuration"), where)); err != nil {
			return false, err
		}
		if done, err := b.commitAll(ctx); err != nil {
			return done > 0, err
		}
	}
	b.complete = committed
	counts := map[string]int{}
	result.Items = append(b.items(), skipped...)
	for _, item := range result.Items {
		counts[item.Outcome]++
	}
	if len(b.planned.Namespaces) > 0 {
		result.Namespace, where = b.planned.Namespaces[0], " Namespace: "+where+"."
	}
	err = b.Done(result, "%s: %d created, %d updated, %d unchanged, %d skipped.%s", verb,
		counts[apiv1.ImportCreated], counts[apiv1.ImportUpdated], counts[apiv1.ImportUnchanged], counts[apiv1.ImportSkipped], where)
	if err == nil && committed {
		err = b.await(ctx, b.awaited()...)
	}
	return committed, cmp.Or(err, b.errSkipped(result.Items))
}

// errSkipped is nil if none of the items was skipped.
func (b *batch) errSkipped(items []apiv1.ConfigImportItem) error {
	skipped := slices.DeleteFunc(slices.Clone(items), func(item apiv1.ConfigImportItem) bool { return item.Outcome != apiv1.ImportSkipped })
	if len(skipped) == 0 {
		return nil
	}
	return cli.Exitf(cli.ExitDiffers, "%s skipped; the plan gives the reasons%s", output.Count(len(skipped), "configuration"), b.advice())
}

// advice names the flags that would take some of the skipped entries.
func (b *batch) advice() (text string) {
	if slices.ContainsFunc(b.entries, func(e entry) bool { return e.step.Outcome == apiv1.StepSkipped }) {
		text += ". --overwrite replaces those that exist"
	}
	if slices.ContainsFunc(b.entries, func(e entry) bool { return e.step.Outcome == apiv1.StepRefused && isSyntaxError(refusalOf(e.step)) }) {
		text += ". --force-file NAME stores one without checking its syntax"
	}
	return text
}
