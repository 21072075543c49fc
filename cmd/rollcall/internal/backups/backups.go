// Package backups is `rollcall backup`: save, inspect, verify and restore.
package backups

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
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
		if info, err := os.Lstat(args[0]); err == nil && args[0] != standard && info.Mode().IsRegular() && info.Size() > 0 {
			if err := s.Confirm(args[0] + " exists. Replace it?"); err != nil {
				return err
			}
		}
		if err := reachable(ctx, s); err != nil {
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

// reachable fails within --timeout where a transfer would wait long for a node or a leader.
func reachable(ctx context.Context, s *cli.Session) error {
	return s.API.Do(ctx, api.Request{Path: api.Path("namespaces"), Salvage: true}, nil)
}

func save(ctx context.Context, s *cli.Session, path string, recipients agefile.Recipients) (saved described, err error) {
	defer s.Progress("saving").End()
	if isStream(path) {
		return saveToStream(ctx, s, path, recipients)
	}
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return saved, cli.Usagef("%s is not a regular file: name the file to write", path)
	}
	err = atomicfile.Write(path, 0o600, func(f *os.File) error {
		if len(recipients) > 0 {
			saved, err = saveThroughMemory(ctx, s, path, recipients, f)
			return err
		}
		size, err := download(ctx, s, f)
		if err == nil {
			saved, err = verifyDownload(path, f, size)
		}
		return err
	})
	return saved, err
}

func download(ctx context.Context, s *cli.Session, to io.Writer) (size int64, err error) {
	err = withDownload(ctx, s, "saving", func(from io.Reader) error {
		size, err = io.Copy(to, from)
		return err
	})
	return size, err
}

// withDownload gives a backup of the present state to read. label is for the progress bar.
func withDownload(ctx context.Context, s *cli.Session, label string, read func(io.Reader) error) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	progress := s.Progress(label)
	defer progress.End()
	resp, err := s.API.Open(ctx, api.Request{Path: api.Path("backup"), Timeout: transferTimeout, Salvage: true})
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.Header.Get(apiv1.SalvageHeader) != "" {
		s.Note("Warning: this node is of a cluster that a recovery replaced. The backup holds its old data, not that of the running cluster.")
	}
	body := io.TeeReader(resp.Body, progress.OfBytes(resp.ContentLength))
	if err := read(io.LimitReader(body, archive.MaxSize)); err != nil {
		return fmt.Errorf("download the backup: %w", err)
	}
	return nil
}

func verifyDownload(path string, from io.ReaderAt, size int64) (described, error) {
	file, err := archive.Open(from, size)
	if err != nil {
		return described{}, fmt.Errorf("verify the download: %w", err)
	}
	return described{File: path, Bytes: size, Manifest: file.Manifest}, nil
}

// done prints the result. It leaves the standard output alone if a backup went there.
func done(s *cli.Session, wroteTo string, result any, format string, args ...any) error {
	if isStandardOutput(wroteTo) {
		s.Note(format, args...)
		return nil
	}
	return s.Done(result, format, args...)
}
