package backups

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
)

// changesOf works out what the restore of a file would change. It downloads the present state.
func changesOf(ctx context.Context, s *cli.Session, file *io.SectionReader, r outline.Restore) (changes outline.Changes, err error) {
	backup, err := outline.Read(io.NewSectionReader(file, 0, file.Size()))
	if err != nil {
		return changes, err
	}
	err = withDownload(ctx, s, "comparing", func(from io.Reader) error {
		live, err := outline.Read(from)
		if err != nil {
			return err
		}
		changes = outline.Compare(live, backup, r)
		_, err = io.Copy(io.Discard, from)
		return err
	})
	return changes, err
}

// listChanges names each thing that would be lost or changed, and counts what would only be added.
func listChanges(c outline.Changes) string {
	return strings.TrimSpace(output.Render(func(t *output.Text) {
		t.Row("A RESTORE WOULD", "WHAT")
		configs := func(verb string, keys []config.Key) {
			for _, k := range keys {
				t.Row(verb, "configuration "+k.String())
			}
		}
		configs("change", c.Changed)
		configs("delete", c.Deleted)
		if n := len(c.Created); n > 0 {
			t.Row("create", output.Count(n, "configuration"))
		}
		for _, k := range c.Removed {
			t.Row("remove", fmt.Sprint("persistent instance ", k))
		}
		for _, what := range c.Others {
			t.Row("restore", what)
		}
		for _, k := range c.SkippedOverrides {
			t.Row("not restore", fmt.Sprint("the override of the instance ", k))
		}
		configs("not restore", c.SkippedMappings)
	}))
}
