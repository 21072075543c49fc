package audit

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/DeRuina/timberjack"
)

// How long and how often a writer looks for the successor of a file that has lost its name.
const (
	successorWait = 100 * time.Millisecond
	successorPoll = time.Millisecond
)

// defaultMaxMiB is for a program that calls Open without a size.
const defaultMaxMiB = 100

// logFile appends to whichever file has its path at the time, and rotates it. It is not safe for concurrent use.
// It holds the descriptor itself, because timberjack neither shows which file it has open nor always appends.
type logFile struct {
	Options
	stat func(path string) (fs.FileInfo, error)

	file   *os.File    // nil before the first record, and after a failure to open
	opened fs.FileInfo // of file
}

// Write appends a record. If the file loses its name meanwhile, it may have been compressed and deleted before the
// record arrived. The record then goes into the next file too.
func (f *logFile) Write(record []byte) (int, error) {
	n, err := f.append(record)
	if err != nil {
		return n, err
	}
	if _, named := f.size(); !named {
		return f.append(record)
	}
	return n, nil
}

func (f *logFile) append(record []byte) (int, error) {
	size, named := f.size()
	if !named {
		if err := f.reopen(); err != nil {
			return 0, err
		}
		f.prune()
		size = f.opened.Size()
	}
	limit := int64(cmp.Or(f.MaxMiB, defaultMaxMiB)) << 20
	if size > 0 && size+int64(len(record)) > limit {
		if err := f.rotate(); err != nil {
			return 0, err
		}
	}
	return f.file.Write(record)
}

// size returns the size of the open file, if the path still names it.
func (f *logFile) size() (size int64, named bool) {
	info, err := f.stat(f.Path)
	if err != nil || f.file == nil || !os.SameFile(info, f.opened) {
		return 0, false
	}
	return info.Size(), true
}

// reopen opens the file at the path, or else makes one. logrotate renames a file, creates the next and then gives it its
// owner. It would move a file that was made in between out of the rotation, so it gets some time for these steps.
func (f *logFile) reopen() error {
	var patience time.Duration
	if f.file != nil {
		patience = successorWait
	}
	_ = f.Close() // a failure must not keep the record from the next file
	for {
		err := f.open()
		replaceable := errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)
		if !replaceable {
			return err
		}
		if patience <= 0 {
			return f.rotate()
		}
		time.Sleep(successorPoll)
		patience -= successorPoll
	}
}

// prune deletes the oldest rotated files beyond Keep. One that cannot be deleted is tried again by the next rotation.
// timberjack's MaxBackups is not used: for a path without an extension, it would delete the access log's files too.
func (f *logFile) prune() {
	rotated, _ := rotatedFiles(f.Path, ".gz", ".zst") // an operator may have compressed them
	for f.Keep > 0 && len(rotated) > f.Keep {
		_ = os.Remove(rotated[0])
		rotated = rotated[1:]
	}
}

// rotate moves aside what is at the path, deletes the oldest rotated files, and opens a new file. It makes the directory if need be.
func (f *logFile) rotate() error {
	rotator := &timberjack.Logger{Filename: f.Path, FileMode: 0o600}
	if err := errors.Join(f.Close(), rotator.Rotate(), rotator.Close()); err != nil {
		return err
	}
	f.prune()
	return f.open()
}

func (f *logFile) open() error {
	if info, err := os.Stat(f.Path); err == nil && !info.Mode().IsRegular() { // opening a pipe would block
		return fmt.Errorf("%s is not a regular file", f.Path)
	}
	file, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	f.opened, err = file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	f.file = file
	return nil
}

func (f *logFile) Close() error {
	if f.file == nil {
		return nil
	}
	err := f.file.Close()
	f.file = nil
	return err
}
