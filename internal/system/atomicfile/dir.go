package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// SyncDir makes the entries of a directory durable. Syncing a file does not cover its name.
// On Windows, which cannot sync a directory, it does nothing.
func SyncDir(path string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// MkdirAll is os.MkdirAll for a directory that must survive a power cut. It syncs all ancestors,
// because an installer or a killed process may have just made them. It skips those that cannot
// be synced, such as unreadable ones and those on a read-only file system.
func MkdirAll(path string, mode fs.FileMode) error {
	if err := os.MkdirAll(path, mode); err != nil {
		return err
	}
	dir, err := filepath.Abs(path)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		_ = SyncDir(filepath.Dir(dir))
	}
	return err
}
