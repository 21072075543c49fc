package configs

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/atomicfile"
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
	dryRun := cmd.Flags().Bool("dry-run", false, "check the zip and print the plan only")
	addForce(cmd)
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
		result, err := s.upload(ctx, packed, *overwrite, true)
		if err != nil {
			return err
		}
		if err := s.showImport(result); err != nil {
			return err
		}
		counts, verb := outcomes(result), "Planned"
		if changes := counts[apiv1.ImportCreated] + counts[apiv1.ImportUpdated]; changes > 0 && !*dryRun {
			if err := s.Confirm(fmt.Sprintf("Store %s in namespace %s?", output.Count(changes, "configuration"), s.namespace)); err != nil {
				return err
			}
			if result, err = s.upload(ctx, packed, *overwrite, false); err != nil {
				return err
			}
			counts = outcomes(result)
		}
		if !*dryRun {
			verb = "Imported"
		}
		err = s.Done(result, "%s: %d created, %d updated, %d unchanged, %d skipped.", verb,
			counts[apiv1.ImportCreated], counts[apiv1.ImportUpdated], counts[apiv1.ImportUnchanged], counts[apiv1.ImportSkipped])
		if err == nil && !*dryRun {
			err = s.await(ctx, s.imported(result)...)
		}
		if err == nil && counts[apiv1.ImportSkipped] > 0 {
			err = cli.Exitf(cli.ExitDiffers, "%s of the zip skipped; --overwrite replaces those that exist", output.Count(counts[apiv1.ImportSkipped], "file"))
		}
		return err
	})
	cmd.Flags().Lookup("group").Hidden = true
	return cmd
}

func (s session) upload(ctx context.Context, packed []byte, overwrite, dryRun bool) (result apiv1.ConfigImport, err error) {
	err = s.API.Do(ctx, api.Request{
		Method: http.MethodPost, Path: api.Path("configs", "import"), Repeatable: dryRun, Timeout: max(s.API.Config().Timeout, archiveTimeout),
		Query: api.Query("namespace", s.namespace, "reason", s.Reason(),
			"overwrite", fmt.Sprint(overwrite), "dryRun", fmt.Sprint(dryRun), "force", fmt.Sprint(s.forced())),
		Upload: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(packed)), nil },
	}, &result)
	return result, withForceAdvice(err)
}

// imported are the configurations that now have the zip's content.
func (s session) imported(result apiv1.ConfigImport) (keys []apiv1.ConfigKey) {
	for _, item := range result.Items {
		if group, dataID, _ := strings.Cut(item.Name, "/"); item.Outcome != apiv1.ImportSkipped {
			keys = append(keys, apiv1.ConfigKey{Namespace: s.namespace, Group: group, DataID: dataID})
		}
	}
	return keys
}

func outcomes(result apiv1.ConfigImport) map[string]int {
	counts := map[string]int{}
	for _, item := range result.Items {
		counts[item.Outcome]++
	}
	return counts
}

// showImport prints a plan for people; scripts get it with the result.
func (s session) showImport(plan apiv1.ConfigImport) error {
	defer s.noteEntries(plan.Entries)
	if s.Format != output.Table {
		return nil
	}
	return s.Print(nil, func(t *output.Text) {
		for _, item := range plan.Items {
			switch item.Outcome {
			case apiv1.ImportCreated:
				t.Row(actionCreate, item.Name)
			case apiv1.ImportUpdated:
				t.Row(actionUpdate, item.Name)
			case apiv1.ImportSkipped:
				t.Row("skip", item.Name+": "+item.Reason)
			}
		}
	})
}
