package configs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configsyntax"
)

// applied is what apply prints. Applied counts the changes made, from the first.
type applied struct {
	Changes []difference `json:"changes"`
	Applied int          `json:"applied"`
}

func newApply() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "apply DIR", Short: "Make a namespace match a folder, with a plan first",
		Long: `Publish the files DIR/GROUP/DATAID, and DIR/DATAID in the group of -g or DEFAULT_GROUP. Hidden files and a
README are left out. Up to 4,096 changes of 4 MiB together are one log entry: all take effect or none.
Nothing is published over a change that someone makes after the plan.`,
		Example: "  rollcall configs apply ./configs -n prod --dry-run --diff\n  rollcall configs apply ./configs -n prod --prune --yes --wait",
	})
	prune := cmd.Flags().Bool("prune", false, "also delete the configurations that have no file, in the groups that the folder has")
	dryRun := cmd.Flags().Bool("dry-run", false, "check the files and print the plan only")
	showDiff := cmd.Flags().Bool("diff", false, "show the changed lines in the plan; they may hold passwords")
	addForce(cmd)
	addAllow(cmd, stopEmptyNamespace, stopHiddenLink, apiv1.WarnSimilarNamespace)
	cli.AddYes(cmd)
	addWait(cmd)
	return scoped(cmd, func(ctx context.Context, s session, args []string) error {
		f, err := s.readFolder(ctx, args[0])
		if err != nil {
			return err
		}
		plan, err := s.compareFolder(ctx, f, *prune)
		if err != nil {
			return err
		}
		ops, err := s.operations(plan)
		if err == nil && *showDiff {
			err = s.addDiffs(ctx, plan)
		}
		if err != nil {
			return err
		}
		if err := s.carryOut(ctx, plan, ops, *dryRun); err != nil || *dryRun {
			return err
		}
		// Unchanged files count too: a run that is repeated after a missed --wait has nothing left to change.
		keys := slices.Collect(maps.Keys(f.files))
		for _, d := range plan {
			if d.Action == actionDelete {
				keys = append(keys, d.ConfigKey)
			}
		}
		slices.SortFunc(keys, compareKeys)
		return s.await(ctx, keys...)
	})
}

// carryOut shows a plan, asks, and commits its operations.
func (s session) carryOut(ctx context.Context, plan []difference, ops []config.Op, dryRun bool) (err error) {
	writes, result := config.Split(ops), applied{Changes: plan}
	if err := s.showPlan(ctx, plan, len(writes)); err != nil {
		return err
	}
	switch {
	case len(plan) == 0:
		return s.Done(result, "No changes: namespace %s has all files of the folder.", s.namespace)
	case dryRun:
		return s.Done(result, "%s planned; nothing was changed.", output.Count(len(plan), "change"))
	}
	if err := s.Confirm(fmt.Sprintf("Apply %s to namespace %s?", output.Count(len(plan), "change"), s.namespace)); err != nil {
		return err
	}
	if result.Applied, err = s.commitAll(ctx, writes, len(ops)); err != nil {
		return err
	}
	return s.Done(result, "Applied %s.", output.Count(len(plan), "change"))
}

// operations checks every file of a plan before any is sent, and reports all problems at once.
func (s session) operations(plan []difference) (ops []config.Op, err error) {
	var problems []error
	broken := false
	for _, d := range plan {
		op := config.Op{Action: config.Put, Key: config.Key(d.ConfigKey), Value: config.Value{Content: d.to.content}, IfRevision: &d.from.revision}
		switch {
		case d.Action == actionDelete:
			op.Action = config.Delete
		case config.Encrypted(d.DataID):
			problems = append(problems, errEncrypted(d.ConfigKey))
		case !s.forced():
			if err := configsyntax.Check(d.DataID, d.from.kind, d.to.content); err != nil {
				problems, broken = append(problems, cli.Usagef("%s: %w", d.to.label, err)), true
			}
		}
		op.Type = config.TypeOfName(d.DataID) // the node will add it, so it counts toward the size
		ops = append(ops, op)
	}
	if broken {
		problems = append(problems, errors.New(forceAdvice))
	}
	return ops, errors.Join(problems...)
}

// showPlan prints the plan for people; scripts get it with the result.
func (s session) showPlan(ctx context.Context, plan []difference, entries int) error {
	if s.Format == output.Table {
		err := s.Print(nil, func(t *output.Text) {
			for _, d := range plan {
				t.Row(d.Action, d.Group+"/"+d.DataID)
			}
		})
		if err := errors.Join(err, s.writeDiffs(plan)); err != nil {
			return err
		}
	}
	for _, d := range plan {
		if d.Action == actionDelete {
			if _, err := s.noteUse(ctx, d.ConfigKey, ""); err != nil {
				return err
			}
		}
	}
	s.noteEntries(entries)
	return nil
}

func (s session) noteEntries(entries int) {
	if entries > 1 {
		s.Note("This is too large for one log entry and takes %d. It is not all or nothing: after a failure, run the command again.", entries)
	}
}

// commitAll sends the writes in turn and returns the number of operations that were committed.
func (s session) commitAll(ctx context.Context, writes [][]config.Op, total int) (done int, err error) {
	for _, ops := range writes {
		changes := make([]apiv1.ConfigChange, len(ops))
		for i, op := range ops {
			changes[i] = change(apiv1.ConfigDelete, apiv1.ConfigKey(op.Key))
			if changes[i].IfRevision = op.IfRevision; op.Action == config.Put {
				changes[i].Action, changes[i].Content = apiv1.ConfigPublish, op.Content
			}
		}
		switch _, err := s.commit(ctx, changes...); {
		case err != nil && done == 0:
			return 0, err
		case errors.Is(err, api.ErrUnavailable): // whose exit code would say that nothing was changed
			return done, cli.Exitf(cli.ExitFailure, "stopped after %d of %d changes: %v", done, total, err)
		case err != nil:
			return done, fmt.Errorf("stopped after %d of %d changes: %w", done, total, err)
		}
		if done += len(ops); len(writes) > 1 {
			s.Note("%d of %d changes applied.", done, total)
		}
	}
	return done, nil
}
