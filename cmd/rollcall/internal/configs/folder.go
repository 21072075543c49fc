package configs

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/registry"
)

// maxFolder bounds the contents of a folder, which are held in memory.
const maxFolder = 512 << 20

// folder is the configurations that a directory holds.
type folder struct {
	files map[apiv1.ConfigKey]file
	// groups are those that the directory speaks for, empty subdirectories too.
	groups map[string]bool
	bytes  int
}

type file struct{ path, content string }

// readFolder reads DIR/GROUP/DATAID, and DIR/DATAID into the group of -g or the default one. With -g it leaves
// out the other groups. It follows links only within the directory, since a repository may hold anybody's.
func (s session) readFolder(ctx context.Context, dir string) (*folder, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, cli.Usagef("%w", err)
	}
	defer root.Close()
	f := &folder{files: map[apiv1.ConfigKey]file{}, groups: map[string]bool{}}
	if err := s.readLevel(ctx, root, ".", f); err != nil {
		return nil, err
	}
	if len(f.files) == 0 {
		return nil, cli.Usagef("%s holds no configuration: it needs files named DATAID or GROUP/DATAID", dir)
	}
	return f, nil
}

func (s session) readLevel(ctx context.Context, root *os.Root, level string, f *folder) error {
	entries, err := fs.ReadDir(root.FS(), level)
	if err != nil {
		return cli.Usagef("%s: %w", root.Name(), err)
	}
	var problems []error
	for _, e := range entries {
		if ignored(e.Name()) {
			continue
		}
		inner := path.Join(level, e.Name())
		shown := filepath.Join(root.Name(), inner)
		switch info, err := root.Stat(inner); {
		case err != nil:
			problems = append(problems, cli.Usagef("%s: %w", shown, errors.Unwrap(err)))
		case info.Mode().IsRegular():
			problems = append(problems, s.readEntry(ctx, root, inner, f))
		case !info.IsDir() || level != ".":
			problems = append(problems, cli.Usagef("%s: only files named DATAID or GROUP/DATAID may be in the folder", shown))
		case s.group == "" || s.group == inner:
			f.groups[inner] = true
			problems = append(problems, s.readLevel(ctx, root, inner, f))
		}
	}
	return errors.Join(problems...)
}

// ignored are the files of Git, editors and file managers, and a README.
func ignored(name string) bool {
	stem := strings.ToUpper(strings.TrimSuffix(name, path.Ext(name)))
	return strings.HasPrefix(name, ".") || strings.HasSuffix(name, "~") || stem == "README" ||
		name == "Thumbs.db" || name == "desktop.ini" || name == "__MACOSX"
}

func (s session) readEntry(ctx context.Context, root *os.Root, inner string, f *folder) error {
	shown := filepath.Join(root.Name(), inner)
	group, dataID := path.Split(inner)
	k := apiv1.ConfigKey{Namespace: s.namespace, Group: cmp.Or(strings.TrimSuffix(group, "/"), s.group, registry.DefaultGroup), DataID: dataID}
	if err := config.Key(k).Validate(); err != nil {
		return cli.Usagef("%s: %w", shown, err)
	}
	if other, twice := f.files[k]; twice {
		return cli.Usagef("%s and %s are the same configuration", other.path, shown)
	}
	if f.bytes > maxFolder {
		return nil // reported below, once
	}
	in, err := root.Open(inner)
	if err != nil {
		return cli.Usagef("%s: %w", shown, errors.Unwrap(err))
	}
	defer in.Close()
	raw, err := readAll(ctx, in, shown, config.MaxContent)
	if err != nil {
		return err
	}
	if f.bytes += len(raw); f.bytes > maxFolder {
		return cli.Usagef("%s holds more than %s: apply it by group, with -g", root.Name(), output.Bytes(maxFolder))
	}
	content, err := s.content(shown, raw)
	f.files[k], f.groups[k.Group] = file{shown, content}, true
	return err
}
