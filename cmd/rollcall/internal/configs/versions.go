package configs

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/apiv1"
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
		Use: "delete NAME", Short: "Delete a configuration, or end a gray release",
		Long: "Delete the formal content and all gray ones. If clients listen, name them and ask first.\n" +
			"The history stays, so rollback brings the configuration back.",
	})
	gray := cmd.Flags().String("gray", "", "end only the gray content of this `name`; its clients get the formal one")
	purge := cmd.Flags().Bool("purge", false, "erase the history too, for example after a password was published by mistake (administrators)")
	cmd.PreRunE = exclusive("gray", "purge")
	cli.AddYes(cmd)
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, _ []string) error {
		history, err := s.history(ctx, k)
		if err != nil {
			return err
		}
		now, c, what := present(history), change(apiv1.ConfigDelete, k), name(k)
		c.IfRevision = new(now[*gray].Revision)
		switch {
		case *purge:
			c.Action, what = apiv1.ConfigPurge, what+" and its history"
		case cmd.Flags().Changed("gray") && (*gray == "" || *c.IfRevision == 0):
			return cli.Exitf(cli.ExitNotFound, "configuration %s has no gray content %q", k, *gray)
		case *gray != "":
			c.Gray, what = &apiv1.ConfigGray{Name: *gray}, "the gray content "+*gray+" of "+what
		case len(now) == 0:
			return cli.Exitf(cli.ExitNotFound, "configuration %s is already deleted", k)
		}
		used, err := s.noteUse(ctx, k, *gray)
		if err == nil && (used || *purge) {
			err = s.Confirm("Delete " + what + "?")
		}
		if err != nil {
			return err
		}
		result, err := s.commit(ctx, c)
		if err != nil {
			return err
		}
		if err := s.Done(result, "Deleted %s", what); err != nil {
			return err
		}
		return s.await(ctx, k)
	})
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
		Long: "Publish the content and attributes of REVISION as a new revision. Without REVISION, undo the last change\n" +
			"of the formal content, also a deletion. The revision of a gray content comes back as that gray content.",
	})
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, args []string) error {
		history, err := s.history(ctx, k)
		if err != nil {
			return err
		}
		c := change(apiv1.ConfigRollback, k)
		switch {
		case len(args) > 0:
			c.Revision, err = parseRevision(args[0])
		case lastWasGray(history):
			err = cli.Usagef("the last change of %s was to the gray content %s, so nothing was changed. "+
				"Name a revision, or end the gray release with rollcall configs delete %[1]s --gray %[2]s", name(k), history[0].Gray.Name)
		default:
			c.Revision, err = lastReplaced(k, history)
		}
		if err != nil {
			return err
		}
		target, _ := versionOf(history, c.Revision) // the node explains one that is missing
		c.IfRevision = new(present(history)[target.GrayName()].Revision)
		result, err := s.commit(ctx, c)
		if err != nil {
			return err
		}
		return s.published(ctx, k, target.Gray, result, "Restored revision "+strconv.FormatUint(c.Revision, 10)+" of")
	})
}

// lastWasGray is false for a promotion, which ends a gray content in the entry that changes the formal one.
func lastWasGray(history []apiv1.ConfigVersion) bool {
	last := history[0]
	promoted := last.Deleted && len(history) > 1 && isFormal(history[1]) && history[1].Time.Equal(last.Time) && history[1].Revision+1 == last.Revision
	return !isFormal(last) && !promoted
}

func versionOf(history []apiv1.ConfigVersion, revision uint64) (apiv1.ConfigVersion, bool) {
	if i := slices.IndexFunc(history, func(v apiv1.ConfigVersion) bool { return v.Revision == revision }); i >= 0 {
		return history[i], true
	}
	return apiv1.ConfigVersion{}, false
}

// lastReplaced is the revision that the last change of the formal content replaced or deleted.
func lastReplaced(k apiv1.ConfigKey, history []apiv1.ConfigVersion) (uint64, error) {
	i := slices.IndexFunc(history, isFormal)
	if i < 0 || history[i].Replaces == 0 {
		return 0, cli.Exitf(cli.ExitNotFound, "nothing was replaced by the last change of %s: name a revision from rollcall configs history", name(k))
	}
	return history[i].Replaces, nil
}

func newPromote() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "promote NAME [GRAY]", Short: "Give a gray content to all clients",
		Long: "Make a gray content the formal one and end the gray release, in one step. GRAY is needed only if there are several.",
	})
	addWait(cmd)
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, args []string) error {
		history, err := s.history(ctx, k)
		if err != nil {
			return err
		}
		now, c := present(history), change(apiv1.ConfigPromote, k)
		if len(args) == 0 {
			args = slices.DeleteFunc(slices.Sorted(maps.Keys(now)), func(gray string) bool { return gray == "" })
		}
		switch {
		case len(args) == 0:
			return cli.Exitf(cli.ExitNotFound, "configuration %s has no gray content", k)
		case len(args) > 1:
			return cli.Usagef("%s has several gray contents; name one of %s", name(k), strings.Join(args, ", "))
		}
		c.Gray, c.Revision, c.IfRevision = &apiv1.ConfigGray{Name: args[0]}, now[args[0]].Revision, new(now[""].Revision)
		result, err := s.commit(ctx, c)
		if err != nil {
			return err
		}
		return s.published(ctx, k, nil, result, "Promoted the gray content "+args[0]+" of")
	})
}
