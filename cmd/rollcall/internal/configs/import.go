package configs

import (
	"context"
	"errors"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Beyond largeSource bytes the garbage collector runs when the heap has grown by largeSourceGC percent.
const largeSource, largeSourceGC = 16 << 20, 40

func newImport() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "import FILE [NAME...]", Short: "Store the configurations of a zip, a SQL dump of Nacos or a backup, with a plan first",
		Long: `Store all configurations in FILE, or those named; FILE - is standard input. It is a zip from Nacos or export,
a SQL dump of Nacos' MySQL or PostgreSQL database, which is not executed, or a rollcall backup. The namespaces
of a dump or backup keep their ids; with -n, or a default namespace, only that one is taken.
The exit code is 7 if anything was skipped. To copy from a running Nacos, use rollcall import.`,
		Example: `  rollcall configs import nacos_config_export.zip -n prod
  rollcall configs import nacos.sql --dry-run
  rollcall configs import monday.rcbak shop.yaml -n prod --overwrite --diff`,
		Args: func(cmd *cobra.Command, args []string) error {
			return cli.Args(append([]string{"FILE"}, slices.Repeat([]string{"NAME"}, max(len(args)-1, 0))...)...)(cmd, args)
		},
	})
	overwrite := cmd.Flags().Bool("overwrite", false, "replace the configurations that exist and differ; otherwise they are skipped")
	cmd.Flags().Bool("keep-hold", false, "more files follow: a cluster that waits for an import goes on waiting")
	addSelection(cmd)
	backups.AddReadFlags(cmd)
	addDiffFlags(cmd)
	addDryRun(cmd)
	addChecks(cmd)
	addForceFile(cmd)
	addStops(cmd, apiv1.WarnLostCanary, apiv1.WarnUntried, apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace)
	cli.AddYes(cmd)
	addWait(cmd)
	scoped(cmd, func(ctx context.Context, s session, args []string) error {
		sel, err := s.selection(args[1:])
		if err != nil {
			return err
		}
		from, err := s.readSource(ctx, args[0], sel.wants)
		if err != nil {
			return err
		}
		inFile := len(from.keys())
		if err := s.narrow(from, sel); err != nil {
			return err
		}
		from.partial = len(from.keys()) < inFile
		return s.importSource(ctx, from, sel, *overwrite)
	})
	cmd.Flags().Lookup("group").Hidden = true
	return cmd
}

func (s session) importSource(ctx context.Context, from *source, sel selection, overwrite bool) error {
	if from.size() > largeSource { // The contents stay until the end, and by default the requests' garbage could grow as large again.
		defer debug.SetGCPercent(debug.SetGCPercent(largeSourceGC))
	}
	records, err := s.missingRecords(ctx, from, sel)
	if err != nil {
		return err
	}
	entries, skipped := from.entries(sel, overwrite)
	b, err := s.planBatch(ctx, entries)
	if err != nil {
		return err
	}
	if err := b.guardGrays(ctx, from.formalKeys(sel), overwrite); err != nil {
		return err
	}
	s.noteLostTags(from, sel)
	if from.dump || from.zip {
		s.noteDirectEndpoints(from)
	}
	for _, n := range records {
		s.Note("Namespace %s gets the name %q.", n.ID, n.Name)
	}
	if len(records) > 0 && len(b.due()) == 0 && !s.given("dry-run") { // so the batch will not ask
		if err := s.Confirm("Create " + output.Count(len(records), "namespace") + "?"); err != nil {
			return err
		}
	}
	committed, err := b.store(ctx, "Imported", skipped)
	if committed {
		err = errors.Join(s.createRecords(ctx, records), err)
	}
	if b.complete {
		err = errors.Join(s.EndImportWait(ctx, b.leftToImport(from, skipped)), err)
	}
	return err
}

func (s session) noteLostTags(from *source, sel selection) {
	for _, op := range from.ops {
		if note := from.notes[op.Key]; note != "" && op.Gray.Name == "" {
			s.Note("%s: Note: %s", unread{key: sel.target(op.Key)}.name(sel.from == ""), note)
		}
	}
}

// leftToImport says why the cluster may still lack configurations after this import, or is empty.
func (b *batch) leftToImport(from *source, skipped []apiv1.ConfigImportItem) string {
	switch {
	case b.given("keep-hold"):
		return "--keep-hold was given"
	case from.dump && len(from.ops)+len(from.unread) == 0: // as a dump of the schema alone, or one that was cut, does too
		return "the file holds no configuration"
	case from.partial:
		return "only a part of the file was selected"
	case len(skipped) > 0 || slices.ContainsFunc(b.entries, func(e entry) bool { return e.step.Outcome == apiv1.StepRefused }):
		return "some configurations could not be taken"
	}
	return ""
}

// entries are the changes for what a node can take, skipped the rest.
func (from *source) entries(sel selection, overwrite bool) (entries []entry, skipped []apiv1.ConfigImportItem) {
	left := from.unread
	for _, op := range from.ops {
		op.Key = sel.target(op.Key)
		// Checked here, since JSON would not carry a text that is not UTF-8.
		if why, bad := configzip.Check("", &op); bad {
			left = append(left, unread{key: op.Key, gray: op.Gray.Name, reason: why.Explain()})
			continue
		}
		c := configplan.Publish(op)
		if c.SkipExisting = !overwrite; config.Encrypted(c.DataID) && !from.zip {
			c.EncryptedDataKey = new(op.EncryptedDataKey)
		}
		entries = append(entries, entry{change: c})
	}
	for _, u := range left {
		skipped = append(skipped, apiv1.ConfigImportItem{Name: u.name(sel.from == ""), Outcome: apiv1.ImportSkipped, Reason: u.reason})
	}
	return entries, skipped
}
