package backups

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// standard names the standard input or output in place of a file.
const standard = "-"

// openBackup opens a backup for reading in any order. A pipe is read into memory: it may carry a
// decrypted backup, which must not reach a disk, and a container may have none to write to.
func openBackup(ctx context.Context, s *cli.Session, path string) (backup *io.SectionReader, closeFile func() error, err error) {
	if path == standard {
		if cli.IsTerminal(s.Cmd.InOrStdin()) {
			return nil, nil, cli.Usagef("the standard input is a terminal: pipe a backup in, or name a file")
		}
		backup, err = readWhole(ctx, s.Cmd.InOrStdin())
		return backup, func() error { return nil }, err
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, nil, cli.Usagef("%v", err)
	}
	info, err := f.Stat()
	switch {
	case err != nil:
	case info.Mode().IsRegular():
		backup = io.NewSectionReader(f, 0, info.Size())
	default:
		backup, err = readWhole(ctx, f)
	}
	if err != nil {
		f.Close()
	}
	return backup, f.Close, err
}

func readWhole(ctx context.Context, from io.Reader) (*io.SectionReader, error) {
	all, err := cli.Interruptible(ctx, func() ([]byte, error) { return io.ReadAll(io.LimitReader(from, archive.MaxSize+1)) })
	if err == nil && int64(len(all)) > archive.MaxSize {
		err = fmt.Errorf("a backup has at most %d bytes", int64(archive.MaxSize))
	}
	return io.NewSectionReader(bytes.NewReader(all), 0, int64(len(all))), err
}

func isStandardOutput(path string) bool { return path == standard || path == "/dev/stdout" }

// isStream reports whether a path names the standard output or a pipe, as in `>(age …)`.
func isStream(path string) bool {
	if isStandardOutput(path) {
		return true
	}
	info, err := os.Stat(path)
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}

// create gives write a stream, or a file that appears only if write succeeds.
func create(s *cli.Session, path string, write func(io.Writer) error) error {
	if !isStream(path) {
		return createFile(path, func(f *os.File) error { return write(f) })
	}
	to := s.Cmd.OutOrStdout()
	if !isStandardOutput(path) {
		pipe, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		defer pipe.Close()
		to = pipe
	}
	if cli.IsTerminal(to) {
		return cli.Usagef("the standard output is a terminal: pipe the backup on, or name a file")
	}
	return write(to)
}

func createFile(path string, write func(*os.File) error) error {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return cli.Usagef("%s is not a regular file: name the file to write", path)
	}
	return atomicfile.Write(path, 0o600, write)
}
