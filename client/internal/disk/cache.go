// Package disk keeps lists of services and configurations in files: the cache directory, from which a client
// starts while no server answers, and the fail-over directory, with which an operator
// overrules the servers.
package disk

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/rollcall-io/rollcall/client/internal/snapshot"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// Cache is the cache directory of one namespace. It is safe for concurrent use.
type Cache struct {
	dir    string
	atOpen map[snapshot.ListKey]snapshot.List // never changed
}

// OpenCache makes the directory and loads what is in it. A file that cannot be read is as
// one that is not there. The error is that of making it.
func OpenCache(root, namespace string) (*Cache, error) {
	d := &Cache{dir: namespaceDir(root, namespace)}
	if err := os.MkdirAll(d.dir, 0o755); err != nil {
		return nil, fmt.Errorf("cache directory: %w", err)
	}
	d.atOpen = readLists(d.dir)
	return d, nil
}

// Load is what was in the directory when it was opened; false for nothing.
func (d *Cache) Load(k snapshot.ListKey) (snapshot.List, bool) {
	l, known := d.atOpen[k]
	return l, known
}

// Save replaces the file as a whole: whoever reads it sees the old or the new list.
func (d *Cache) Save(k snapshot.ListKey, l snapshot.List) error {
	b, err := json.Marshal(l)
	if err != nil {
		return err
	}
	return atomicfile.WriteBytes(filepath.Join(d.dir, listFile(k)), fileMode, b)
}
