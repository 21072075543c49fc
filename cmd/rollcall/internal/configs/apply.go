package configs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// applied is what apply prints. Applied counts the changes made, from the first.
type applied struct {
	Namespace apiv1.ConfigTarget `json:"namespace"`
	Changes   []difference       `json:"changes"`
	Applied   int                `json:"applied"`
}

func newApply() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "apply DIR", Short: "Make a namespace match a folder, with a plan first",
		Long: `Publish the files DIR/GROUP/DATAID, and DIR/DATAID in the group of -g or DEFAULT_GROUP. Hidden files and a
README are left out. Up to 4,096 changes of 5 MiB together are one log entry: all take effect or none.
Nothing is published over a change that someone makes after the plan.`,
		Example: "  rollcall configs apply ./configs -n prod --dry-run --diff\n  rollcall configs apply ./configs -n prod --prune --yes --wait",
	})
	prune := cmd.Flags().Bool("prune", false, "also delete the configurations that have no file, in the groups that the folder has")
	addDiffFlags(cmd)
	addDryRun(cmd)
	addDraft(cmd)
	addChecks(cmd)
	addForceFile(cmd)
	addStops(cmd, apiv1.WarnLostCanary, apiv1.WarnSimilarNamespace, cli.StopHiddenLink, cli.StopSimilarName)
	cli.AddYes(cmd)
	addWait(cmd)
	return scoped(cmd, func(ctx context.Context, s session, args []string) error {
		f, err := s.readFolder(ctx, args[0])
		if err != nil {
			return err
		}
		entries, err := s.folderEntries(ctx, f, *prune)
		if err != nil {
			return err
		}
		b, err := s.planBatch(ctx, entries)
		if err != nil {
			return err
		}
		if err := b.refusals(); err != nil {
			return err
		}
		return b.apply(ctx)
	})
}

// folderEntries publish each file, and with prune delete what has none.
func (s session) folderEntries(ctx context.Context, f *folder, prune bool) (entries []entry, err error) {
	stored, err := s.storedSides(ctx, s.namespace)
	if err != nil && (prune || api.Status(err) != http.StatusForbidden) { // the caller may be one who only writes
		return nil, err
	}
	for _, k := range slices.SortedFunc(maps.Keys(f.files), compareKeys) {
		one := f.files[k]
		op := config.Op{Key: config.Key(k), Value: config.Value{Content: one.content}, Keep: config.AllFields}
		if _, exists := stored[k]; !exists {
			op.Attributes = one.attributes
			for i, text := range op.Each() {
				if *text != "" {
					op.Keep &^= 1 << i
				}
			}
		}
		entries = append(entries, entry{change: configplan.Publish(op), label: one.path})
	}
	if err := s.checkCase(f, stored); err != nil || !prune {
		return entries, err
	}
	for _, k := range s.withoutFile(f, stored) {
		entries = append(entries, entry{change: change(apiv1.ConfigDelete, k)})
	}
	slices.SortFunc(entries, func(a, b entry) int { return compareKeys(keyOf(a.change), keyOf(b.change)) })
	return entries, nil
}

// checkCase stops at a new file whose name differs only in case from a configuration that has no file. Its
// applications would keep the old content, or with --prune lose it.
func (s session) checkCase(f *folder, stored sides) error {
	folded := func(k apiv1.ConfigKey) string { return strings.ToLower(k.Group + "/" + k.DataID) }
	orphans := map[string]apiv1.ConfigKey{}
	for k := range stored {
		if _, hasFile := f.files[k]; !hasFile {
			orphans[folded(k)] = k
		}
	}
	var stops []apiv1.Stop
	for _, k := range slices.SortedFunc(maps.Keys(f.files), compareKeys) {
		if other, similar := orphans[folded(k)]; similar && stored[k].md5 == "" {
			message := fmt.Sprintf("%s is new, and differs from %s only in case: clients of that name do not get it", f.files[k].path, name(other))
			stops = append(stops, apiv1.Stop{Name: cli.StopSimilarName, Message: message})
		}
	}
	switch {
	case s.Cmd.Annotations[checksNamespace] == "": // a seed, which has no --allow
		for _, stop := range stops {
			s.Note("Warning: %s", stop.Message)
		}
		return nil
	case s.given("strict"):
		return s.Refuse(cli.ExitUsage, stops)
	}
	return s.Pass(cli.ExitDiffers, stops)
}

// withoutFile lists what --prune deletes. That is only in the folder's groups: frameworks such as Dubbo keep
// configurations of their own in other groups. It is nothing that apply could not publish.
func (s session) withoutFile(f *folder, stored sides) (doomed []apiv1.ConfigKey) {
	others := map[string]bool{}
	var encrypted, hidden []string
	for _, k := range slices.SortedFunc(maps.Keys(stored), compareKeys) {
		switch _, hasFile := f.files[k]; {
		case hasFile:
		case !f.groups[k.Group]:
			others[k.Group] = true
		case config.Encrypted(k.DataID):
			encrypted = append(encrypted, name(k))
		case f.leftOut[k] || ignored(k.DataID):
			hidden = append(hidden, name(k))
		default:
			doomed = append(doomed, k)
		}
	}
	if len(encrypted) > 0 {
		s.Note("Encrypted configurations are left alone: %s.", cli.SomeOf(encrypted, len(encrypted), ", "))
	}
	if len(hidden) > 0 {
		s.Note("Configurations whose files apply does not publish are left alone: %s.", cli.SomeOf(hidden, len(hidden), ", "))
	}
	if len(others) > 0 {
		s.Note("Groups that the folder lacks are left alone: %s. An empty directory with a group's name empties that group.",
			cli.SomeOf(slices.Sorted(maps.Keys(others)), len(others), ", "))
	}
	return doomed
}

// refusals reports all problems of a folder at once.
func (b *batch) refusals() error {
	problems := errorsOf(b.planned)
	broken := len(problems) > 0
	for _, e := range b.entries {
		if e.step.Outcome == apiv1.StepRefused {
			err := refusalOf(e.step)
			problems, broken = append(problems, fmt.Errorf("%s: %w", e.label, err)), broken || isSyntaxError(err)
		}
	}
	if broken {
		problems = append(problems, errors.New("nothing was published; --force-file NAME publishes one file as it is, and --force all"))
	}
	return errors.Join(problems...)
}

// apply shows the plan of a folder, asks, and commits it.
func (b *batch) apply(ctx context.Context) (err error) {
	result, where := applied{Namespace: b.planned.Namespaces[0], Changes: b.differences()}, namespacesText(b.planned.Namespaces)
	if err := b.show(nil); err != nil {
		return err
	}
	if err := b.showDiffs(ctx, result.Changes); err != nil {
		return err
	}
	for _, d := range result.Changes {
		if l := d.Step.Listeners; d.Action == actionDelete && (l == nil || l.Total > 0) {
			if err := b.noteUse(ctx, d.ConfigKey, ""); err != nil {
				return err
			}
		}
	}
	if err := b.pass(ctx, b, b.planned); err != nil {
		return err
	}
	switch changes := output.Count(len(result.Changes), "change"); {
	case b.given("draft") && !b.given("dry-run"):
		return b.proposeAll(ctx)
	case len(result.Changes) == 0:
		err = b.Done(result, "No changes: namespace %s has all files of the folder.", b.namespace)
	case b.given("dry-run"):
		err = b.Done(result, "%s planned; nothing was changed. Namespace: %s.", changes, where)
	default:
		if err := b.confirm(ctx, b, b.planned, fmt.Sprintf("Apply %s to namespace %s?", changes, where)); err != nil {
			return err
		}
		if result.Applied, err = b.commitAll(ctx); err != nil {
			return err
		}
		err = b.Done(result, "Applied %s. Namespace: %s.", changes, where)
	}
	if err != nil || b.given("dry-run") {
		return err
	}
	b.NoteImportWait(ctx)
	return b.await(ctx, b.awaited()...)
}
