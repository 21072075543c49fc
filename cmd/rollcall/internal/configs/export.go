package configs

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// archiveTimeout is the least that an export is given.
const archiveTimeout = time.Minute

func newExport() *cobra.Command {
	cmd := &cobra.Command{
		Use: "export FILE", Short: "Save a namespace's configurations as a zip in Nacos' format",
		Long: "Save the formal contents with their types, descriptions, applications and tags; FILE - is standard output.\n" +
			"The format has no history, gray contents or data keys: for a full copy use rollcall backup.",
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
		all, err := s.list(ctx, s.namespace) // which also fails for a closed namespace
		if err != nil {
			return err
		}
		packed, count, err := s.export(ctx, api.Query("namespace", s.namespace, "group", s.group))
		if err != nil {
			return err
		}
		if s.noteUnexported(all); path == "-" {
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
		return s.Done(map[string]any{"file": path, "configs": count}, "Exported %s to %s", output.Count(count, "configuration"), path)
	})
}

// export downloads a zip, and says how many configurations it has.
func (s session) export(ctx context.Context, query url.Values) (packed []byte, count int, err error) {
	resp, err := s.API.Open(ctx, api.Request{Path: api.Path("configs", "export"), Query: query, Timeout: max(s.API.Config().Timeout, archiveTimeout)})
	if err != nil {
		return nil, 0, err
	}
	defer resp.Body.Close()
	packed, err = io.ReadAll(io.LimitReader(resp.Body, configzip.MaxPacked))
	if err != nil {
		return nil, 0, fmt.Errorf("download the export: %w", err)
	}
	count, _ = strconv.Atoi(resp.Header.Get(apiv1.CountHeader))
	return packed, count, nil
}

// noteUnexported names what a zip cannot hold.
func (s session) noteUnexported(all []apiv1.ConfigSummary) {
	var gray, encrypted []string
	for _, c := range all {
		if len(c.Grays) > 0 {
			gray = append(gray, name(c.ConfigKey))
		}
		if c.Encrypted && c.Formal != nil {
			encrypted = append(encrypted, name(c.ConfigKey))
		}
	}
	if len(gray) > 0 {
		s.Note("The zip lacks the gray contents of %s. rollcall backup saves them.", cli.SomeOf(gray, len(gray), ", "))
	}
	if len(encrypted) > 0 {
		s.Note("The zip has these without their data keys, so nobody can decrypt or import them: %s. rollcall backup saves the keys.",
			cli.SomeOf(encrypted, len(encrypted), ", "))
	}
}
