// Package backups is `rollcall backup`: save, inspect, verify and restore.
package backups

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
)

// transferTimeout bounds a call that passes over the whole state.
const transferTimeout = 15 * time.Minute

// Command returns the backup command.
func Command() *cobra.Command {
	cmd := &cobra.Command{
		Use: "backup", Short: "Save, inspect, verify and restore backups", GroupID: cli.GroupCluster,
		Example: "  rollcall backup save monday.rcbak\n  rollcall backup restore monday.rcbak",
		Args:    cli.Args(), RunE: cli.Help,
	}
	cmd.AddCommand(saveCommand(), inspectCommand(), verifyCommand(), restoreCommand())
	for _, sub := range cmd.Commands() {
		sub.ValidArgsFunction = cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault) // files
	}
	return cmd
}

// described is a backup file as the commands print it.
type described struct {
	File      string `json:"file"`
	Bytes     int64  `json:"bytes"`
	Encrypted bool   `json:"encrypted,omitempty"`
	archive.Manifest
}

func (d described) summary() string {
	held := output.Count(d.Instances, "instance") + " in " + output.Count(d.Services, "service")
	if d.Configs > 0 {
		held += ", " + output.Count(d.Configs, "configuration")
	}
	size := humanize.IBytes(uint64(d.Bytes))
	if d.Encrypted {
		size += " encrypted"
	}
	return fmt.Sprintf("%s, %s, digest %s", held, size, d.Digest)
}

func saveCommand() *cobra.Command {
	cmd := cli.Remote(&cobra.Command{
		Use: "save FILE", Short: "Save a backup of the running cluster",
		Long: `Save a backup of the running cluster, from any node. It contains every write that was
acknowledged before; with --stale it contains what the node has, and needs no leader.
If FILE exists the command asks, and replaces it only by a complete, verified backup.
FILE may be - for the standard output, as in all backup commands for the standard input.
It contains the accounts and the configurations: keep it secret, or encrypt it with --recipient.`,
		Example: "  rollcall backup save monday.rcbak\n  rollcall backup save --stale --addr survivor last.rcbak\n  rollcall backup save monday.rcbak.age --recipients-file recipients.txt",
	}, func(ctx context.Context, s *cli.Session, args []string) error {
		recipients, err := recipientsOf(s)
		if err != nil {
			return err
		}
		if len(recipients) == 0 && strings.HasSuffix(args[0], agefile.Extension) {
			return cli.Usagef("%s would not be encrypted: name a key with --%s, or choose a name without %s", args[0], recipientFlag, agefile.Extension)
		}
		if info, err := os.Lstat(args[0]); err == nil && args[0] != standard && info.Mode().IsRegular() && info.Size() > 0 {
			if err := confirmReplacing(ctx, s, args[0]); err != nil {
				return err
			}
		}
		if err := reachable(ctx, s, true); err != nil {
			return err
		}
		saved, err := save(ctx, s, args[0], recipients)
		if err != nil {
			return err
		}
		return done(s, args[0], saved, "saved %s: %s", saved.File, saved.summary())
	})
	cli.AddYes(cmd)
	addRecipientFlags(cmd, "the backup")
	return cmd
}

// confirmReplacing refuses while the cluster has probably lost its data, since a nightly job would destroy the backup that it needs.
func confirmReplacing(ctx context.Context, s *cli.Session, file string) error {
	var status apiv1.Status
	_ = s.API.Get(ctx, api.Path("status"), nil, &status) // the download reports a node that does not respond
	if status.Protection.CoversReads() || status.AwaitsImport {
		return cli.Exitf(cli.ExitFailure, "%s is not replaced, because this cluster waits for a restore or an import. "+
			"Name a new file. If no data is missing, run %s", file, s.CommandLine("configs", "hold", "--release"))
	}
	return s.Confirm(file + " exists. Replace it?")
}

// reachable fails within --timeout where a transfer would wait long for a node or a leader. salvage is that of api.Request.
func reachable(ctx context.Context, s *cli.Session, salvage bool) error {
	return s.API.Do(ctx, api.Request{Path: api.Path("namespaces"), Salvage: salvage}, nil)
}

// done prints the result. It leaves the standard output alone if a backup went there.
func done(s *cli.Session, wroteTo string, result any, format string, args ...any) error {
	if isStandardOutput(wroteTo) {
		s.Note(format, args...)
		return nil
	}
	return s.Done(result, format, args...)
}
