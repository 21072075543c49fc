package disk

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// Configs keeps the configurations of one namespace, a file for each. It is safe for concurrent use.
type Configs struct{ dir, namespace string }

// storedConfig is the file of a configuration.
type storedConfig struct {
	Group   string `json:"group"`
	DataID  string `json:"dataId"`
	Type    string `json:"type"`
	MD5     string `json:"md5"`
	Content []byte `json:"content"`
}

// NewConfigs touches no file. The first Save makes the directory.
func NewConfigs(root, namespace string) Configs {
	return Configs{filepath.Join(namespaceDir(root, namespace), "configs"), namespace}
}

// file has a hash for file systems that ignore case, and no colon for Windows.
func (d Configs) file(name naming.ConfigName) string {
	readable := fileName(strings.ReplaceAll(name.Group+"@@"+name.DataID, ":", "_"))
	return fmt.Sprintf("%s-%016x.json", readable, snapshot.Hash(d.namespace+"/"+name.String()))
}

// Load returns the saved copy, marked as Cached. A file that cannot be read counts as missing.
func (d Configs) Load(name naming.ConfigName) (naming.Config, bool) {
	var s storedConfig
	b, err := os.ReadFile(filepath.Join(d.dir, d.file(name)))
	if err != nil || json.Unmarshal(b, &s) != nil || s.Group != name.Group || s.DataID != name.DataID || s.MD5 == "" {
		return naming.Config{}, false
	}
	return naming.Config{Name: name, Content: string(s.Content), Type: s.Type, MD5: s.MD5, Cached: true}, true
}

// Save replaces the copy unless it is equal, and removes that of an Absent configuration.
func (d Configs) Save(c naming.Config) error {
	if c.Absent {
		return d.remove(d.file(c.Name))
	}
	c.Cached = true
	if saved, _ := d.Load(c.Name); saved == c {
		return nil
	}
	b, err := json.Marshal(storedConfig{c.Name.Group, c.Name.DataID, c.Type, c.MD5, []byte(c.Content)})
	if err != nil {
		return err
	}
	if err := atomicfile.MkdirAll(d.dir, 0o700); err != nil {
		return err
	}
	return atomicfile.WriteBytes(filepath.Join(d.dir, d.file(c.Name)), fileMode, b)
}

// remove also removes what a crash left of earlier writes.
func (d Configs) remove(file string) (err error) {
	names, _ := fs.Glob(os.DirFS(d.dir), file+"*") // a file name has no pattern characters
	for _, name := range names {
		if failed := os.Remove(filepath.Join(d.dir, name)); !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
	}
	if len(names) > 0 {
		_ = atomicfile.SyncDir(d.dir) // some network file systems cannot sync a directory
	}
	return err
}
