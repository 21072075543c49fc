package backups

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
)

// HeadSize is how much of a file Recognizes needs.
const HeadSize = 64

// Recognizes reports whether a file begins like a backup, or like an encrypted file.
func Recognizes(head string) bool {
	_, err := archive.Open(strings.NewReader(head), int64(len(head)))
	return err != archive.ErrNotBackup || agefile.IsEncrypted(strings.NewReader(head))
}

// Configs is what `configs import` takes of a backup.
type Configs struct {
	Manifest   archive.Manifest
	Stored     *config.View
	Namespaces map[string]registry.Namespace
}

// AddReadFlags adds the flags that ReadConfigs uses.
func AddReadFlags(cmd *cobra.Command) { addIdentityFlag(cmd) }

// ReadConfigs verifies a backup as a restore does. f is a regular file, or else is read into memory.
func ReadConfigs(ctx context.Context, s *cli.Session, name string, f io.Reader) (c Configs, err error) {
	whole, seeks := f.(*io.SectionReader)
	if !seeks {
		if whole, err = readWhole(ctx, f); err != nil {
			return c, err
		}
	}
	plain, _, err := decrypt(s, name, whole)
	if err != nil {
		return c, err
	}
	file, err := archive.Open(plain, plain.Size())
	if err != nil {
		return c, fmt.Errorf("%s: %w", name, err)
	}
	saved, _, err := state.Read(file.Snapshot())
	if err != nil {
		return c, fmt.Errorf("%s: %w: %w", name, archive.ErrDamaged, err)
	}
	return Configs{file.Manifest, saved.Configs.Freeze(), saved.Namespaces}, nil
}
