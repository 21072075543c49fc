// Package atomicfile replaces files so that a reader, also after a crash, finds the old
// content or the whole new one.
package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Partial ends the name of a file that is being written, or that a crash left behind.
const Partial = ".partial"

// Write has fill write a temporary file beside path, syncs it and renames it to path.
// When fill fails, path stays as it was.
func Write(path string, mode fs.FileMode, fill func(*os.File) error) error {
	dir := filepath.Dir(path)
	f, err := os.CreateTemp(dir, filepath.Base(path)+".*"+Partial)
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	if err := fill(f); err != nil {
		return err
	}
	if err := errors.Join(f.Chmod(mode), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	_ = SyncDir(dir) // some network file systems cannot sync a directory
	return nil
}

// WriteBytes is Write for content that is in memory.
func WriteBytes(path string, mode fs.FileMode, content []byte) error {
	return Write(path, mode, func(f *os.File) error {
		_, err := f.Write(content)
		return err
	})
}
