package wal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

const (
	// markPage is the room for the high-water mark in front of the frames.
	markPage = 4096
	// growBy is how many zeros are written ahead. A sync of blocks that already exist needs
	// no journal commit of the file system.
	growBy = 256 << 10
)

var zeros [growBy]byte

// file is a segment file: a page with the high-water mark, then the library's frames.
// Offsets count from the first frame.
type file struct {
	os         *os.File
	used, size int64 // of a file that takes appends
}

func createFile(path string) (*file, error) {
	handle, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	f := &file{os: handle}
	if err := errors.Join(f.setMark(0), handle.Sync(), atomicfile.SyncDir(filepath.Dir(path))); err != nil {
		return nil, errors.Join(err, handle.Close(), os.Remove(path))
	}
	return f, nil
}

func openFile(path string) (f *file, mark uint64, err error) {
	handle, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, 0, err
	}
	var b [8 + crcLen]byte
	if _, err := handle.ReadAt(b[:], 0); err != nil || !intact(b[:]) {
		handle.Close()
		return nil, 0, fmt.Errorf("%w: the high-water mark of %s cannot be read", ErrCorrupt, filepath.Base(path))
	}
	return &file{os: handle}, binary.BigEndian.Uint64(b[:]), nil
}

// setMark records that the entries up to index are durable. It must follow their sync, so
// that the mark is never ahead of them. The next sync makes the mark itself durable.
func (f *file) setMark(index uint64) error {
	_, err := f.os.WriteAt(appendCRC(binary.BigEndian.AppendUint64(make([]byte, 0, 8+crcLen), index)), 0)
	return err
}

func (f *file) WriteAt(b []byte, offset int64) (int, error) {
	// Writing behind the end of a truncated file would succeed and hide the loss.
	if end, err := f.os.Seek(0, io.SeekEnd); err == nil && f.size > 0 && end < markPage+f.size {
		return 0, fmt.Errorf("%w: the file was cut off at %d bytes", ErrCorrupt, end)
	}
	f.used = offset + int64(len(b))
	if f.used > f.size {
		if _, err := f.os.WriteAt(zeros[:], markPage+f.used); err != nil {
			return 0, err
		}
		f.size = f.used + growBy
	}
	return f.os.WriteAt(b, markPage+offset)
}

func (f *file) ReadAt(b []byte, offset int64) (int, error) { return f.os.ReadAt(b, markPage+offset) }
func (f *file) Sync() error                                { return syncData(f.os) }
func (f *file) Close() error                               { return f.os.Close() }
