package wal

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"path/filepath"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

const namePattern = "%012d.wal"

// span is a segment file and the range of its entries that belongs to the log.
type span struct {
	ID    uint64 `json:"id"`
	Base  uint64 `json:"base"` // the first entry in the file
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`

	file   *file
	frames types.SegmentWriter
}

func (s span) empty() bool  { return s.Last < s.First }
func (s span) name() string { return fmt.Sprintf(namePattern, s.ID) }

// info has no size limit, so the library never seals the file: the manifest ends a segment.
func (s span) info() types.SegmentInfo {
	return types.SegmentInfo{ID: s.ID, BaseIndex: s.Base, MinIndex: s.Base, Codec: codecID, SizeLimit: math.MaxUint32}
}

func (s span) filer() *segment.Filer { return segment.NewFiler("", oneFile{file: s.file}) }

// oneFile hands an open file to the library. Filer.Create and Filer.RecoverTail call only
// these two methods.
type oneFile struct {
	types.VFS
	file *file
}

func (o oneFile) Create(_, _ string, _ uint64) (types.WritableFile, error) { return o.file, nil }
func (o oneFile) OpenWriter(_, _ string) (types.WritableFile, error)       { return o.file, nil }

// createSpan makes a durable, empty segment whose first entry will be base.
func createSpan(dir string, id, base uint64) (s span, err error) {
	s = span{ID: id, Base: base, First: base, Last: base - 1}
	if s.file, err = createFile(filepath.Join(dir, s.name())); err != nil {
		return s, err
	}
	if s.frames, err = s.filer().Create(s.info()); err != nil {
		return s, errors.Join(err, s.file.Close())
	}
	return s, nil
}

// open opens a listed segment. An open-ended one extends to the last complete append.
func (s *span) open(dir string, openEnded bool) error {
	f, mark, err := openFile(filepath.Join(dir, s.name()))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %s is missing", ErrCorrupt, s.name())
	}
	if err != nil {
		return err
	}
	s.file = f
	if err := s.scan(mark, openEnded); err != nil {
		return errors.Join(err, f.Close())
	}
	return nil
}

func (s *span) scan(mark uint64, openEnded bool) (err error) {
	if s.frames, err = s.filer().RecoverTail(s.info()); err != nil {
		return fmt.Errorf("%w: %s: %v", ErrCorrupt, s.name(), err)
	}
	// The library takes any bad frame for a torn write and drops the rest of the file.
	found := max(s.frames.LastIndex(), s.Base-1)
	if written := max(s.Last, mark); found < written {
		return fmt.Errorf("%w: log entry %d in %s cannot be read, entries up to %d were written",
			ErrCorrupt, found+1, s.name(), written)
	}
	if !openEnded {
		return nil
	}
	// A killed process may have written its last append without syncing it.
	if err := s.file.Sync(); err != nil {
		return err
	}
	s.Last = found
	return s.file.setMark(found)
}
