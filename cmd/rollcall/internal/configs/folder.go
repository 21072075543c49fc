package configs

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxFolder bounds the contents of a folder, which are held in memory.
const maxFolder = 512 << 20

// folder is the configurations that a directory holds.
type folder struct {
	files map[apiv1.ConfigKey]file
	// leftOut have a file that is not published.
	leftOut map[apiv1.ConfigKey]bool
	// unexpected are the quoted paths of those among them that look like configurations.
	unexpected []string
	// listed are those that the metadata of an unpacked export names.
	listed map[apiv1.ConfigKey]bool
	// groups are those that the directory speaks for, empty subdirectories too.
	groups map[string]bool
	bytes  int
}

type file struct {
	path, content string
	// attributes are from the metadata, for a new configuration.
	attributes config.Attributes
}

// readFolder reads DIR/GROUP/DATAID, and DIR/DATAID into the group of -g or the default one. With -g it leaves
// out the other groups. It follows links only within the directory, since a repository may hold anybody's.
func (s session) readFolder(ctx context.Context, dir string) (*folder, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, cli.Usagef("%w", err)
	}
	defer root.Close()
	m, err := s.readMetadata(ctx, root)
	if err != nil {
		return nil, err
	}
	f := &folder{files: map[apiv1.ConfigKey]file{}, leftOut: map[apiv1.ConfigKey]bool{}, listed: map[apiv1.ConfigKey]bool{}, groups: map[string]bool{}}
	for _, l := range m.listed {
		f.listed[s.keyOfListed(l)] = true
	}
	if err := s.readLevel(ctx, root, ".", f); err != nil {
		return nil, err
	}
	if err := s.describe(f, m); err != nil {
		return nil, err
	}
	if n := len(f.unexpected); n > 0 {
		s.Note("Hidden files and READMEs that no %s lists are left out: %s.", configzip.MetadataFile, cli.SomeOf(f.unexpected, n, ", "))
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
		inner := path.Join(level, e.Name())
		// Beside the groups lie a repository's own files, which no metadata can ask for.
		if k := s.keyOfPath(inner); ignored(e.Name()) && (level == "." || !f.listed[k]) {
			if f.leftOut[k] = true; level != "." && !e.IsDir() && !isLitter(e.Name()) {
				f.unexpected = append(f.unexpected, strconv.Quote(inner))
			}
		} else {
			problems = append(problems, s.readEntry(ctx, root, inner, e.Type(), f))
		}
	}
	return errors.Join(problems...)
}

// ignored are hidden files, litter and a README.
func ignored(name string) bool {
	stem := strings.ToUpper(strings.TrimSuffix(name, path.Ext(name)))
	return strings.HasPrefix(name, ".") || stem == "README" || isLitter(name)
}

// litter matches the files of Git, Kubernetes, editors and file managers.
var litter = []string{".git*", ".keep", "..*", "*~", ".*.sw?", ".#*", ".editorconfig", "._*", ".DS_Store", "__MACOSX", "Thumbs.db", "desktop.ini"}

func isLitter(name string) bool {
	return slices.ContainsFunc(litter, func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // the patterns are valid
		return matches
	})
}

func (s session) keyOfPath(inner string) apiv1.ConfigKey {
	group, dataID := path.Split(inner)
	return apiv1.ConfigKey{Namespace: s.namespace, Group: cmp.Or(strings.TrimSuffix(group, "/"), s.group, registry.DefaultGroup), DataID: dataID}
}

// readEntry reads a file or a group. kind is that of the entry itself, which may be a link.
func (s session) readEntry(ctx context.Context, root *os.Root, inner string, kind fs.FileMode, f *folder) error {
	shown := filepath.Join(root.Name(), inner)
	info, err := root.Stat(inner)
	switch {
	case err != nil:
		return cli.Usagef("%s: %w", shown, errors.Unwrap(err))
	case info.Mode().IsRegular():
	case !info.IsDir() || path.Dir(inner) != ".":
		return cli.Usagef("%s: only files named DATAID or GROUP/DATAID may be in the folder", shown)
	case s.group != "" && s.group != inner:
		return nil
	}
	if err := s.checkLink(root, inner, kind); err != nil {
		return err
	}
	if info.IsDir() {
		f.groups[inner] = true
		return s.readLevel(ctx, root, inner, f)
	}
	err = s.addFile(ctx, root, inner, f)
	if err != nil && ignored(path.Base(inner)) && f.bytes <= maxFolder && ctx.Err() == nil { // only the metadata asked for it
		s.Note("%v", err)
		f.leftOut[s.keyOfPath(inner)] = true
		return nil
	}
	return err
}

func (s session) addFile(ctx context.Context, root *os.Root, inner string, f *folder) error {
	shown, k := filepath.Join(root.Name(), inner), s.keyOfPath(inner)
	if err := config.Key(k).Validate(); err != nil {
		return cli.Usagef("%s: %w", shown, err)
	}
	if other, twice := f.files[k]; twice {
		return cli.Usagef("%s and %s are the same configuration", other.path, shown)
	}
	if f.bytes > maxFolder {
		return nil // reported below, once
	}
	raw, err := readInside(ctx, root, inner, config.MaxContent)
	if err != nil {
		return err
	}
	if f.bytes += len(raw); f.bytes > maxFolder {
		return cli.Usagef("%s holds more than %s: apply it by group, with -g", root.Name(), humanize.IBytes(maxFolder))
	}
	content, err := s.content(shown, raw)
	if err == nil {
		f.files[k], f.groups[k.Group] = file{path: shown, content: content}, true
	}
	return err
}

func readInside(ctx context.Context, root *os.Root, inner string, limit int) ([]byte, error) {
	shown := filepath.Join(root.Name(), inner)
	in, err := root.Open(inner)
	if err != nil {
		return nil, cli.Usagef("%s: %w", shown, errors.Unwrap(err))
	}
	defer in.Close()
	return readAll(ctx, in, shown, limit)
}
