package devnode

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"
)

// DirPattern names the temporary data directories.
const DirPattern = "rollcall-dev-*"

// lockName is a file that the owner of a directory keeps locked, and lockedName one that it makes after that.
// The former is an empty bbolt database, which gives a lock that ends with the process on every system.
const lockName, lockedName = "dev.lock", "dev.locked"

// Dir is a temporary data directory.
type Dir struct {
	Path string
	lock *bbolt.DB
}

// MakeDir makes one in parent, and removes those that killed processes have left there.
func MakeDir(parent string) (d Dir, err error) {
	sweep(parent)
	if d.Path, err = os.MkdirTemp(parent, DirPattern); err != nil {
		return d, fmt.Errorf("--dev needs a temporary directory: %w (TMPDIR chooses another place)", err)
	}
	if d.lock, err = bbolt.Open(filepath.Join(d.Path, lockName), 0o600, nil); err == nil {
		err = os.WriteFile(filepath.Join(d.Path, lockedName), nil, 0o600)
	}
	if err != nil {
		_ = d.Remove() // the first error is the one to tell
	}
	return d, err
}

// Remove deletes the directory.
func (d Dir) Remove() error {
	if d.lock != nil {
		_ = d.lock.Close() // it holds no data
	}
	return os.RemoveAll(d.Path)
}

// sweep ignores errors: a directory may be in use, or another user's.
func sweep(parent string) {
	entries, _ := os.ReadDir(parent)
	for _, e := range entries {
		if matches, _ := filepath.Match(DirPattern, e.Name()); !matches || !e.IsDir() {
			continue
		}
		path := filepath.Join(parent, e.Name())
		if _, err := os.Stat(filepath.Join(path, lockedName)); err != nil {
			continue
		}
		// Read-only, so that a link in a directory of somebody else's leads to no write.
		if held, err := bbolt.Open(filepath.Join(path, lockName), 0, &bbolt.Options{ReadOnly: true, Timeout: time.Nanosecond}); err == nil {
			_ = Dir{path, held}.Remove()
		}
	}
}
