package configs

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/atomicfile"
	"github.com/rollcall-io/rollcall/internal/configplan"
	"github.com/rollcall-io/rollcall/internal/configzip"
)

// archiveTimeout is the least that an export or an import is given.
const archiveTimeout = time.Minute

func newExport() *cobra.Command {
	cmd := &cobra.Command{
		Use: "export FILE", Short: "Save a namespace's configurations as a zip in Nacos' format",
		Long: "Save the formal contents with their types, descriptions and application names; FILE - is standard output.\n" +
			"The format has no history, gray contents or tags: for a full copy use rollcall backup.",
	}
	cli.AddYes(cmd)
	return scoped(cmd, func(ctx context.Context, s session, args []string) error {
		path := args[0]
		if info, err := os.Stat(path); err == nil && path != "-" && info.Mode().IsRegular() && info.Size() > 0 {
			if err := s.Confirm(path + " exists. Replace it?"); err != nil {
				return err
			}
		}
		if path == "-" && cli.IsTerminal(s.W) {
			return cli.Usagef("a zip is not for a terminal: name a file, or redirect the output")
		}
		resp, err := s.API.Open(ctx, api.Request{Path: api.Path("configs", "export"), Query: api.Query("namespace", s.namespace, "group", s.group),
			Timeout: max(s.API.Config().Timeout, archiveTimeout)})
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		packed, err := io.ReadAll(io.LimitReader(resp.Body, configzip.MaxPacked))
		if err != nil {
			return fmt.Errorf("download the export: %w", err)
		}
		if path == "-" {
			_, err = s.W.Write(packed)
			return err
		}
		if info, statErr := os.Stat(path); statErr == nil && !info.Mode().IsRegular() { // a pipe or a device must not be replaced
			err = os.WriteFile(path, packed, 0o600)
		} else {
			err = atomicfile.WriteBytes(path, 0o600, packed)
		}
		if err != nil {
			return err
		}
		count, _ := strconv.Atoi(resp.Header.Get(apiv1.CountHeader))
		return s.Done(map[string]any{"file": path, "configs": count}, "Exported %s to %s", output.Count(count, "configuration"), path)
	})
}

func newImport() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "import FILE", Short: "Store the configurations of a zip from Nacos or export, with a plan first",
		Long: "Store a zip of either of Nacos' formats, also one that Windows or macOS packed again; FILE - is standard input.\n" +
			"The exit code is 7 if anything in it was skipped. To copy from a running Nacos, use rollcall import --configs.",
		Example: "  rollcall configs import nacos_config_export.zip -n prod",
	})
	overwrite := cmd.Flags().Bool("overwrite", false, "replace the configurations that exist and differ; otherwise they are skipped")
	addDiffFlags(cmd)
	addDryRun(cmd)
	addChecks(cmd)
	addForceFile(cmd)
	addAllow(cmd, apiv1.WarnSimilarNamespace)
	cli.AddYes(cmd)
	addWait(cmd)
	scoped(cmd, func(ctx context.Context, s session, args []string) error {
		if s.group != "" {
			return cli.Usagef("import takes no -g: the zip names the groups")
		}
		packed, err := s.readFile(ctx, args[0], configzip.MaxPacked)
		if err != nil {
			return err
		}
		archive, err := configzip.Read(string(packed), configzip.Limits{Items: configzip.MaxItems, Bytes: configzip.MaxUnpacked, SkipBad: true})
		if err != nil {
			return cli.Usagef("nothing was stored: %w", err)
		} else if len(archive.Items)+len(archive.Ignored) == 0 {
			return cli.Usagef("the zip holds no configuration: it needs files named GROUP/DATAID")
		}
		var (
			entries []entry
			skipped []apiv1.ConfigImportItem
		)
		for _, item := range archive.Items {
			c := configplan.Publish(item.Op(s.namespace, nil))
			c.SkipExisting = !*overwrite
			entries = append(entries, entry{change: c})
		}
		for _, i := range archive.Ignored {
			skipped = append(skipped, apiv1.ConfigImportItem{Name: i.Name, Outcome: apiv1.ImportSkipped, Reason: i.Explain()})
		}
		b, err := s.planBatch(ctx, entries)
		if err == nil {
			_, err = b.store(ctx, "Imported", skipped)
		}
		return err
	})
	cmd.Flags().Lookup("group").Hidden = true
	return cmd
}
