package backups

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type verifier struct{ live, exact bool }

func verifyCommand() *cobra.Command {
	var v verifier
	cmd := cli.Remote(&cobra.Command{
		Use: "verify FILE", Short: "Check that a backup is intact and can be restored",
		Long: `Check the checksums, the manifest and every record of a backup. Only --live needs a cluster.
It allows for what a restore keeps, such as the instances of running clients, and for what changes
by itself, such as health.`,
		Example: "  rollcall backup verify monday.rcbak\n  rollcall backup verify --live monday.rcbak\n  rollcall backup verify monday.rcbak.age --identity key.txt",
	}, withFile(&v.live, v.run))
	f := cmd.Flags()
	f.BoolVar(&v.live, "live", false, "also compare with the cluster; exit 7 if a restore would change it")
	f.BoolVar(&v.exact, "exact", false, "with --live, allow for nothing: the digests must be equal")
	f.Bool(keepAccountsFlag, false, "with --live, allow for the cluster's own accounts (default: with its own backup)")
	cmd.MarkFlagsMutuallyExclusive("exact", keepAccountsFlag)
	addIdentityFlag(cmd)
	return cmd
}

func (v *verifier) run(ctx context.Context, s *cli.Session, b loaded, _ *io.SectionReader) error {
	asked := apiv1.RestoreOptions{KeepAccounts: accountsChoice(s)}
	if !v.live && (v.exact || asked.KeepAccounts != nil) {
		return cli.Usagef("--exact and --keep-accounts say how --live compares: add --live")
	}
	if !v.live {
		return s.Done(b.described, "%s is intact: %s", b.File, b.summary())
	}
	now, err := liveManifest(ctx, s)
	if err != nil {
		return err
	}
	if now.Digest == b.Digest {
		return s.Done(b.described, "the cluster holds exactly %s: %s", b.File, b.summary())
	}
	own := b.restorable()
	differences := comparison(ownCounts(ctx, s, now, own))
	if !v.exact {
		changes, err := changesOf(ctx, s, own.outline, outline.Restore{Asked: asked, NowMs: now.Created.UnixMilli()})
		if err != nil {
			return err
		}
		if changes.Refusal != nil {
			return cli.Exitf(cli.ExitDiffers, "%s is intact, but the cluster would refuse it: %v", b.File, changes.Refusal)
		}
		noteSkippedAccounts(s, changes)
		if changes.None() {
			if changes.Skips() {
				fmt.Fprintln(s.Cmd.ErrOrStderr(), listChanges(changes))
			}
			return s.Done(b.described, "the cluster holds %s, apart from what a restore keeps: %s", b.File, own.summary())
		}
		differences += "\n\n" + listChanges(changes)
	} else if keepsKey(ctx, s, own, now.Created.UnixMilli()) {
		differences += "\n\nThe backup's signing key has been replaced. No restore brings it back, so the digests stay different: leave out --exact."
	}
	return cli.Exitf(cli.ExitDiffers, "%s is intact, but the cluster differs:\n%s", b.File, differences)
}

// changesOf downloads the present state to compare a backup with it.
func changesOf(ctx context.Context, s *cli.Session, backup *outline.Outline, r outline.Restore) (outline.Changes, error) {
	_, live, err := fetchOutline(ctx, s)
	if err != nil {
		return outline.Changes{}, err
	}
	return outline.Compare(live, backup, r), nil
}

// keepsKey only explains a difference, so it is false if the cluster cannot be read.
func keepsKey(ctx context.Context, s *cli.Session, own loaded, nowMs int64) bool {
	changes, err := changesOf(ctx, s, own.outline, outline.Restore{Exact: true, Asked: apiv1.RestoreOptions{Exact: true}, NowMs: nowMs})
	return err == nil && changes.Credentials.KeepsKey
}
