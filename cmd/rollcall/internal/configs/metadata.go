package configs

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configzip"
)

// readMetadata returns what the metadata of an unpacked export lists. The files count without it, so a
// fault in it is a note. A link into a hidden path stops as any other does.
func (s session) readMetadata(ctx context.Context, root *os.Root) ([]configzip.Listed, error) {
	link, err := root.Lstat(configzip.MetadataFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	info, statErr := root.Stat(configzip.MetadataFile)
	switch err = cmp.Or(err, statErr); {
	case err != nil:
	case !info.Mode().IsRegular():
		err = errors.New("it is not a file")
	default:
		if err := s.checkLink(root, configzip.MetadataFile, link.Mode()); err != nil {
			return nil, err
		}
	}
	var listed []configzip.Listed
	if err == nil {
		listed, err = parseMetadata(ctx, root)
	}
	if err != nil && ctx.Err() == nil {
		s.Note("%s is not used, so new configurations get no attributes from it: %v", filepath.Join(root.Name(), configzip.MetadataFile), err)
	}
	return listed, ctx.Err()
}

func parseMetadata(ctx context.Context, root *os.Root) ([]configzip.Listed, error) {
	raw, err := readInside(ctx, root, configzip.MetadataFile, configzip.MaxUnpacked-configzip.MaxContents)
	if err != nil {
		return nil, err
	}
	return configzip.ParseMetadata(string(raw), configzip.Limits{Items: configzip.MaxItems, SkipBad: true})
}

// describe gives the files their attributes, and names whatever the metadata lists in vain.
func (s session) describe(f *folder, listed []configzip.Listed) {
	for _, l := range listed {
		k := s.keyOfListed(l)
		one, found := f.files[k]
		switch why, bad := l.Check(); {
		case !found:
			if s.group == "" || s.group == k.Group {
				s.Note("%q is left out: %s lists it, but the folder has no such file that can be published.", l.Name(), configzip.MetadataFile)
			}
			continue
		case bad:
			s.Note("%s gets only its type from %s: %s", one.path, configzip.MetadataFile, why.Explain())
			one.attributes = config.Attributes{Type: l.Type}
		default:
			one.attributes = config.Attributes{Type: l.Type, AppName: l.AppName, Desc: l.Desc, Tags: l.Tags}
		}
		f.files[k] = one
	}
}

func (s session) keyOfListed(l configzip.Listed) apiv1.ConfigKey {
	return apiv1.ConfigKey{Namespace: s.namespace, Group: l.Group, DataID: l.DataID}
}
