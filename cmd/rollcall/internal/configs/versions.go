package configs

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// present are the versions that are in force, by gray name; the formal one is under "".
func present(history []apiv1.ConfigVersion) map[string]apiv1.ConfigVersion {
	versions := map[string]apiv1.ConfigVersion{}
	for _, v := range slices.Backward(history) {
		if versions[v.GrayName()] = v; v.Deleted {
			delete(versions, v.GrayName())
		}
	}
	return versions
}

func newDelete() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "delete NAME [GRAY]", Short: "Delete a configuration, or end a gray release",
		Long: "Delete the formal content and all gray ones. If clients listen, name them and ask first.\n" +
			"The history stays, so rollback brings the configuration back.",
	})
	gray := addGray(cmd, "end only the gray content of this `name`, whose clients get the formal one", "purge")
	purge := cmd.Flags().Bool("purge", false, "erase the history too, for example after a password was published by mistake (administrators)")
	addDryRun(cmd)
	addDraft(cmd)
	addStops(cmd)
	cli.AddYes(cmd)
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, args []string) error {
		history, err := s.history(ctx, k)
		if err != nil {
			return err
		}
		now, c, what := present(history), change(apiv1.ConfigDelete, k), name(k)
		c.IfRevision = new(now[*gray].Revision)
		switch {
		case *purge:
			c.Action, what = apiv1.ConfigPurge, what+" and its history"
		case len(args) > 0 && *c.IfRevision == 0:
			return cli.Exitf(cli.ExitNotFound, "configuration %s has no gray content %q; delete takes one NAME at a time, as with xargs -L1", k, *gray)
		case cmd.Flags().Changed("gray") && (*gray == "" || *c.IfRevision == 0):
			return cli.Exitf(cli.ExitNotFound, "configuration %s has no gray content %q", k, *gray)
		case *gray != "":
			c.Gray, what = &apiv1.ConfigGray{Name: *gray}, "the gray content "+*gray+" of "+what
		case len(now) == 0:
			return cli.Exitf(cli.ExitNotFound, "configuration %s is already deleted", k)
		}
		o, err := s.prepare(ctx, c)
		if err != nil {
			return err
		}
		return o.delete(ctx, *gray, what)
	})
}

// delete asks first if the plan has a question.
func (o *single) delete(ctx context.Context, gray, what string) error {
	k := keyOf(o.change)
	o.tell()
	if err := o.noteUse(ctx, k, gray); err != nil {
		return err
	}
	if err := o.check(ctx); err != nil {
		return err
	}
	if o.given("dry-run") {
		return o.rehearse()
	}
	if len(o.planned.Questions) > 0 && !o.given("draft") { // the approver of a draft is asked
		if err := o.Confirm("Delete " + what + " in namespace " + k.Namespace + "?"); err != nil {
			return err
		}
	}
	result, err := o.run(ctx)
	if err != nil {
		return err
	}
	if o.given("draft") {
		return o.reportDraft(ctx)
	}
	if err := o.Done(result, "Deleted %s", what); err != nil {
		return err
	}
	if o.change.Action == apiv1.ConfigPurge {
		o.Note("The nodes' logs and snapshots still hold the text until they are compacted, and so do older backups. If it had a secret, replace that secret.")
	}
	return o.await(ctx, o.step())
}

func parseRevision(text string) (uint64, error) {
	revision, err := strconv.ParseUint(text, 10, 64)
	if err != nil || revision == 0 {
		return 0, cli.Usagef("revision %q: must be a number that rollcall configs history shows", text)
	}
	return revision, nil
}

func newRollback() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "rollback NAME [REVISION]", Short: "Publish an earlier revision again",
		Long: "Publish the content and attributes of REVISION as a new revision. Without REVISION, go back to the last formal\n" +
			"content that differs, also after a deletion; a second such rollback changes nothing and exits with 2.\n" +
			"The revision of a gray content comes back as that gray content.",
	})
	revision := cmd.Flags().String("revision", "", "the `revision` to publish again; the same as REVISION")
	addStrict(cmd, "stop at lost canaries too; ")
	addStops(cmd, apiv1.WarnLostCanary)
	addDryRun(cmd)
	addDraft(cmd)
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, args []string) (err error) {
		c := change(apiv1.ConfigRollback, k)
		if err := cli.SetFromArgument(cmd, "revision", args); err != nil {
			return err
		}
		if cmd.Flags().Changed("revision") {
			if c.Revision, err = parseRevision(*revision); err != nil {
				return err
			}
		}
		o, err := s.prepare(ctx, c)
		if err != nil {
			return err
		}
		source, err := o.chooseRevision()
		if err != nil {
			return err
		}
		return o.publish(ctx, source.Gray, "Restored revision "+strconv.FormatUint(source.Revision, 10)+" of")
	})
}

// chooseRevision binds a rollback to the version that the plan has chosen, and to the one that it replaces.
func (o *single) chooseRevision() (source apiv1.ConfigVersion, err error) {
	switch step := o.step(); {
	case step.Error != nil:
		return source, refusalOf(step)
	case step.Source == nil:
		return source, cli.Exitf(cli.ExitDenied, "a rollback of %s needs the permissions to read and to change it: ask an administrator", keyOf(o.change))
	default:
		o.change.Revision, o.change.IfRevision = step.Source.Revision, revisionOf(step.Replaces)
		return *step.Source, nil
	}
}

// revisionOf is the condition that a version, or with nil none, is still the present one.
func revisionOf(v *apiv1.ConfigVersion) *uint64 {
	if v == nil {
		return new(uint64)
	}
	return new(v.Revision)
}

func versionOf(history []apiv1.ConfigVersion, revision uint64) (apiv1.ConfigVersion, bool) {
	if i := slices.IndexFunc(history, func(v apiv1.ConfigVersion) bool { return v.Revision == revision }); i >= 0 {
		return history[i], true
	}
	return apiv1.ConfigVersion{}, false
}

// lastDifferent is the revision of the last formal content that is not the present text. If the text has always been
// the same, it is the revision before the present one.
func lastDifferent(k apiv1.ConfigKey, history []apiv1.ConfigVersion) (uint64, error) {
	now := present(history)[""]
	earlier := slices.DeleteFunc(slices.Clone(history), func(v apiv1.ConfigVersion) bool {
		return !isFormal(v) || v.Deleted || v.Revision == now.Revision
	})
	if len(earlier) == 0 {
		return 0, cli.Exitf(cli.ExitNotFound, "nothing was replaced by the last change of %s: name a revision from rollcall configs history", name(k))
	}
	i := slices.IndexFunc(earlier, func(v apiv1.ConfigVersion) bool { return v.MD5 != now.MD5 })
	return earlier[max(i, 0)].Revision, nil
}

func newPromote() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "promote NAME [GRAY]", Short: "Give a gray content to all clients",
		Long: "Make a gray content the formal one and end the gray release, in one step. GRAY is needed only if there are several.\n" +
			"It stops if canaries are lost, if no listener has the text, or if it would undo a later change of the formal content.",
	})
	gray := addGray(cmd, "the gray content of this `name`")
	addStrict(cmd, "")
	addDryRun(cmd)
	addDraft(cmd)
	addStops(cmd, apiv1.WarnLostCanary, apiv1.WarnLaterChange)
	cli.AddYes(cmd)
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, _ []string) error {
		history, err := s.history(ctx, k)
		if err != nil {
			return err
		}
		now, c := present(history), change(apiv1.ConfigPromote, k)
		grays := []string{*gray}
		if !cmd.Flags().Changed("gray") {
			grays = slices.DeleteFunc(slices.Sorted(maps.Keys(now)), func(gray string) bool { return gray == "" })
		}
		switch {
		case slices.Contains(grays, ""): // usually an unset shell variable
			return cli.Usagef("--gray is empty; nothing was promoted")
		case len(grays) == 0:
			return cli.Exitf(cli.ExitNotFound, "configuration %s has no gray content%s", k, lastEnding(history, ""))
		case len(grays) > 1:
			return cli.Usagef("%s has several gray contents; name one of %s", name(k), strings.Join(grays, ", "))
		case now[grays[0]].Revision == 0:
			return cli.Exitf(cli.ExitNotFound, "configuration %s has no gray content %q%s", k, grays[0], lastEnding(history, grays[0]))
		}
		c.Gray, c.Revision, c.IfRevision = &apiv1.ConfigGray{Name: grays[0]}, now[grays[0]].Revision, new(now[""].Revision)
		o, err := s.prepare(ctx, c)
		if err != nil {
			return err
		}
		return o.publish(ctx, nil, "Promoted the gray content "+grays[0]+" of")
	})
}

// lastEnding tells a repeated promotion whether its gray content was promoted or called off. An empty name stands for any.
func lastEnding(history []apiv1.ConfigVersion, gray string) string {
	i := slices.IndexFunc(history, func(v apiv1.ConfigVersion) bool { return !isFormal(v) && (gray == "" || v.Gray.Name == gray) })
	if i < 0 {
		return ""
	}
	ending, verb := history[i], "ended"
	promotes := func(v apiv1.ConfigVersion) bool {
		return v.Kind == apiv1.ConfigKindPromote && isFormal(v) && v.From == ending.Replaces
	}
	if slices.ContainsFunc(history, promotes) {
		verb = "promoted"
	}
	return fmt.Sprintf(": %s was %s at %s. rollcall configs history shows what followed", ending.Gray.Name, verb, output.Cell(ending.Time))
}
