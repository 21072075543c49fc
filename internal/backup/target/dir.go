// Package target holds the places where scheduled backups are kept: a directory and
// S3-compatible object storage.
package target

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// Dir keeps files in the directory of this path, readable by their owner only.
type Dir string

// Put stores what write writes under a name, whole or not at all.
func (d Dir) Put(_ context.Context, name string, _ int64, write func(io.Writer) error) error {
	if err := atomicfile.MkdirAll(string(d), 0o700); err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(string(d), name), 0o600, func(f *os.File) error { return write(f) })
}

// List returns the names of all files.
func (d Dir) List(context.Context) ([]string, error) {
	entries, err := os.ReadDir(string(d))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, err
}

// Delete removes a file.
func (d Dir) Delete(_ context.Context, name string) error {
	return os.Remove(filepath.Join(string(d), name))
}
