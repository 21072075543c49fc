// Package backups is `rollcall backup`: save, inspect, verify and restore.
package backups

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/backup/archive"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/atomicfile"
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
	File  string `json:"file"`
	Bytes int64  `json:"bytes"`
	archive.Manifest
}

func (d described) summary() string {
	return fmt.Sprintf("%s in %s, %s, digest %s", output.Count(d.Instances, "instance"),
		output.Count(d.Services, "service"), output.Bytes(uint64(d.Bytes)), d.Digest)
}

func saveCommand() *cobra.Command {
	cmd := cli.Remote(&cobra.Command{
		Use: "save FILE", Short: "Save a backup of the running cluster",
		Long: `Save a backup of the running cluster, from any node. It holds every write that was
acknowledged before; with --stale it holds what the node has, and needs no leader.
If FILE exists the command asks, and replaces it only by a complete, verified backup.
Keep it secret: it holds the accounts.`,
		Example: "  rollcall backup save monday.rcbak\n  rollcall backup save --stale --addr survivor last.rcbak",
	}, func(ctx context.Context, s *cli.Session, args []string) error {
		if info, err := os.Lstat(args[0]); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
			if err := s.Confirm(args[0] + " exists. Replace it?"); err != nil {
				return err
			}
		}
		if err := reachable(ctx, s); err != nil {
			return err
		}
		saved, err := save(ctx, s, args[0])
		if err != nil {
			return err
		}
		return s.Done(saved, "saved %s: %s", saved.File, saved.summary())
	})
	cli.AddYes(cmd)
	return cmd
}

// reachable fails within --timeout where a transfer would wait long for a node or a leader.
func reachable(ctx context.Context, s *cli.Session) error {
	return s.API.Get(ctx, api.Path("namespaces"), nil, nil)
}

func save(ctx context.Context, s *cli.Session, path string) (described, error) {
	saved := described{File: path}
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return saved, cli.Usagef("%s is not a regular file: name the file to write", path)
	}
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	err := atomicfile.Write(path, 0o600, func(f *os.File) error {
		resp, err := s.API.Open(ctx, api.Request{Path: api.Path("backup"), Timeout: transferTimeout})
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		body := withProgress(s, "saving", io.LimitReader(resp.Body, archive.MaxSize), resp.ContentLength)
		if saved.Bytes, err = io.Copy(f, body); err != nil {
			return fmt.Errorf("download the backup: %w", err)
		}
		file, err := archive.Open(f, saved.Bytes)
		if err != nil {
			return fmt.Errorf("verify the download: %w", err)
		}
		saved.Manifest = file.Manifest
		return nil
	})
	return saved, err
}
