package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

var metadataLimits = configzip.Limits{Items: configzip.MaxItems, SkipBad: true}

// metadata is the file of an unpacked export that holds the attributes. It is zero if none can be used.
type metadata struct {
	name, shown, text string
	// listed is empty for the older format, which does not list the files.
	listed []configzip.Listed
}

// readMetadata reads the newer format, or else the older. A link into a hidden path stops as any other does.
func (s session) readMetadata(ctx context.Context, root *os.Root) (metadata, error) {
	for _, name := range []string{configzip.MetadataFile, configzip.OlderMetadataFile} {
		link, err := root.Lstat(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		m := metadata{name: name, shown: filepath.Join(root.Name(), name)}
		info, statErr := root.Stat(name)
		switch err = cmp.Or(err, statErr); {
		case err != nil:
		case !info.Mode().IsRegular():
			err = errors.New("it is not a file")
		default:
			if err := s.checkLink(root, name, link.Mode()); err != nil {
				return metadata{}, err
			}
			err = m.read(ctx, root)
		}
		if err != nil && ctx.Err() == nil {
			return metadata{}, s.unusable(m, err)
		}
		return m, ctx.Err()
	}
	return metadata{}, nil
}

func (m *metadata) read(ctx context.Context, root *os.Root) error {
	raw, err := readInside(ctx, root, m.name, configzip.MaxUnpacked-configzip.MaxContents)
	if m.text = string(raw); err == nil && m.name == configzip.MetadataFile {
		m.listed, err = configzip.ParseMetadata(m.text, metadataLimits)
	}
	return err
}

func (s session) unusable(m metadata, why error) error {
	return s.metadataFault(fmt.Sprintf("%s is not used, so new configurations get no attributes from it: %v", m.shown, why))
}

// metadataFault is a note, since the files count without the metadata, and an error with --strict.
func (s session) metadataFault(text string) error {
	if s.given("strict") {
		return cli.Usagef("%s\nnothing was published, because of --strict", text)
	}
	s.Note("%s", text)
	return nil
}

// describe gives the files their attributes, and names whatever the metadata lists in vain.
func (s session) describe(f *folder, m metadata) error {
	if m.name == configzip.OlderMetadataFile {
		for _, k := range slices.SortedFunc(maps.Keys(f.files), compareKeys) {
			m.listed = append(m.listed, configzip.Listed{Item: configzip.Item{Group: k.Group, DataID: k.DataID}})
		}
		if err := configzip.Describe(m.listed, m.text, metadataLimits); err != nil {
			return s.unusable(m, err)
		}
	}
	for _, l := range m.listed {
		k := s.keyOfListed(l)
		one, found := f.files[k]
		var err error
		switch why, bad := l.Check(); {
		case bad && why.Reason == configzip.Unnamed:
			err = s.metadataFault(fmt.Sprintf("%s, line %d: %s", m.shown, why.Line, why.Explain()))
		case !found:
			if s.group == "" || s.group == k.Group {
				s.Note("%q is left out: %s lists it, but the folder has no such file that can be published.", l.Name(), m.name)
			}
		case bad:
			err = s.metadataFault(fmt.Sprintf("%s gets only its type from %s: %s", one.path, m.name, why.Explain()))
			one.attributes = config.Attributes{Type: l.Type}
		default:
			if l.Note != "" {
				s.Note("%s: Note: %s", one.path, l.Note)
			}
			one.attributes = config.Attributes{Type: l.Type, AppName: l.AppName, Desc: l.Desc, Tags: l.Tags}
		}
		if err != nil {
			return err
		}
		if found {
			f.files[k] = one
		}
	}
	return nil
}

func (s session) keyOfListed(l configzip.Listed) apiv1.ConfigKey {
	return apiv1.ConfigKey{Namespace: s.namespace, Group: l.Group, DataID: l.DataID}
}
