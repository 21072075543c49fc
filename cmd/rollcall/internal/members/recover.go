package members

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/server"
)

const recoverHelp = `Make a stopped node the only member of a new cluster, when the majority is lost for good.

Stop all survivors and copy their data directories. Run this with --dry-run on each, and recover
the one with the highest term, then the highest index. Writes that never reached it are lost.

Old members that return stop serving when they reach the new cluster. If they still have a leader
when this node first starts, it refuses to serve instead.`

func newRecover() *cobra.Command {
	var dir string
	var dryRun bool
	cmd := cli.Local(&cobra.Command{
		Use: "recover", Short: "Make a new cluster of one survivor (offline)", Long: recoverHelp,
		Example: "  rollcall members recover --data-dir /var/lib/rollcall --dry-run",
	}, func(_ context.Context, s *cli.Session, _ []string) error {
		if dir == "" {
			return cli.Usagef("--data-dir must name the data directory of a stopped node")
		}
		report, err := server.Recover(dir, true)
		if err == nil && !dryRun {
			report, err = confirmAndRecover(s, dir, report)
		}
		if err != nil {
			return err
		}
		return s.Print(report, func(t *output.Text) { renderRecovery(t, report) })
	})
	cmd.Flags().StringVar(&dir, "data-dir", "", "the data directory of the stopped node")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show how far the node's log reaches and change nothing")
	cli.AddYes(cmd)
	return cmd
}

func confirmAndRecover(s *cli.Session, dir string, found server.Recovery) (server.Recovery, error) {
	warning := fmt.Sprintf("%s becomes the only member of a new cluster. Writes after index %d are lost. "+
		"This cannot be undone, and is only for a cluster whose majority is lost.", found.Node, found.Index)
	if err := s.ConfirmName(warning, found.Node); err != nil {
		return found, err
	}
	s.Note("Applying the log and writing a snapshot...")
	return server.Recover(dir, false)
}

func renderRecovery(t *output.Text, r server.Recovery) {
	t.Line("%s of cluster %s: last entry has term %d, index %d", r.Node, r.OldCluster, r.Term, r.Index)
	if r.NewCluster == "" {
		t.Line("Dry run. A recovery would drop: %s", output.Cell(r.Dropped))
		return
	}
	t.Line("Recovered as cluster %s. Dropped: %s", r.NewCluster, output.Cell(r.Dropped))
	t.Line("Start %s as before and wait until `rollcall health` succeeds there; it says so if the old cluster still works.", r.Node)
	t.Line("Then start the other nodes with empty data directories. Keep their old ones, which may hold newer writes.")
}
