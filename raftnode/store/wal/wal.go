// Package wal is a Raft log in append-only segment files, with one sync per append.
//
// Framing and the recovery of torn writes come from hashicorp/raft-wal's segment package.
// This package adds the list of segments and the means to tell damage from a torn write:
// a checksum per entry and a high-water mark per file. See raftnode/DESIGN.md.
//
// It starts no goroutine.
package wal

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"sync"

	"github.com/hashicorp/raft"
)

var (
	// ErrCorrupt says that the files do not hold what was written.
	ErrCorrupt = errors.New("corrupt write-ahead log")
	// ErrClosed is returned after Close.
	ErrClosed = errors.New("write-ahead log is closed")
)

// Options make a Log.
type Options struct {
	// Dir holds the segment files. The caller keeps other processes out of it.
	Dir string
	// SegmentBytes is the size from which the next append starts a new file; under 2 GiB.
	SegmentBytes int64
	// Manifest is what Save was last given, nil for a new log. A new log empties Dir.
	Manifest []byte
	// Save stores the list of segments atomically and durably.
	Save func(manifest []byte) error
}

// Log is a raft.LogStore. It is safe for concurrent use, and reads do not wait for syncs.
type Log struct {
	opts Options

	write  sync.Mutex // serializes changes
	nextID uint64
	// appendable says that the last segment takes appends. After a restart or a failed write
	// it does not, so new frames never mix with the remains of a torn write.
	appendable bool
	dropped    []io.Closer // see unlock

	mu       sync.RWMutex // changes hold both locks
	segments []span       // ascending and without gaps; only the last may be empty
	closed   bool
}

// FirstIndex returns the index of the oldest entry, 0 for an empty log.
func (l *Log) FirstIndex() (uint64, error) {
	first, _, err := l.bounds()
	return first, err
}

// LastIndex returns the index of the newest entry, 0 for an empty log.
func (l *Log) LastIndex() (uint64, error) {
	_, last, err := l.bounds()
	return last, err
}

func (l *Log) bounds() (first, last uint64, err error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.closed {
		return 0, 0, ErrClosed
	}
	if len(l.segments) == 0 || l.segments[0].empty() {
		return 0, 0, nil
	}
	return l.segments[0].First, l.segments[len(l.segments)-1].Last, nil
}

// GetLog reads an entry. Errors: raft.ErrLogNotFound, ErrClosed; all others mean damage.
func (l *Log) GetLog(index uint64, entry *raft.Log) error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.closed {
		return ErrClosed
	}
	i := sort.Search(len(l.segments), func(i int) bool { return l.segments[i].Last >= index })
	if i == len(l.segments) || index < l.segments[i].First {
		return raft.ErrLogNotFound
	}
	record, err := l.segments[i].frames.GetLog(index)
	if err != nil {
		return err
	}
	defer record.Close()
	return decode(record.Bs, entry)
}

// StoreLog appends one entry; see StoreLogs.
func (l *Log) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs appends consecutive entries and blocks until they are durable. Entries that
// leave a gap replace the log: Raft leaves one only after a snapshot that covers it.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	l.write.Lock()
	defer l.unlock()
	if len(entries) == 0 {
		return nil
	}
	if err := l.prepareTail(entries[0].Index); err != nil {
		return err
	}
	tail, last := &l.segments[len(l.segments)-1], entries[len(entries)-1].Index
	err := tail.frames.Append(encode(entries))
	if err == nil {
		err = tail.file.setMark(last)
	}
	l.appendable = err == nil && tail.file.used < l.opts.SegmentBytes
	if err != nil {
		return fmt.Errorf("append to %s: %w", tail.name(), err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	tail.Last = last
	return nil
}

// prepareTail makes sure that the last segment takes the entry next.
func (l *Log) prepareTail(next uint64) error {
	_, last, err := l.bounds()
	switch {
	case err != nil:
		return err
	case next <= last:
		return fmt.Errorf("append entry %d: the log already ends at %d", next, last)
	case l.appendable && next == last+1:
		return nil
	}
	var kept []span
	if next == last+1 {
		kept = l.between(0, last)
	}
	l.nextID++
	tail, err := createSpan(l.opts.Dir, l.nextID-1, next)
	if err != nil {
		return err
	}
	if err := l.commit(append(kept, tail), true); err != nil {
		// The file stays, because the failed Save may have listed it.
		return errors.Join(err, tail.file.Close())
	}
	return nil
}

// DeleteRange atomically deletes the entries from lo to hi, which must include the first or
// the last entry. Disk space returns in whole segments, so a deletion also ends the last
// segment: a later one can then free it.
func (l *Log) DeleteRange(lo, hi uint64) error {
	l.write.Lock()
	defer l.unlock()
	first, last, err := l.bounds()
	switch {
	case err != nil || lo > hi || hi < first || lo > last:
		return err
	case hi >= last:
		return l.commit(l.between(first, max(lo, 1)-1), false)
	case lo <= first:
		return l.commit(l.between(hi+1, last), false)
	}
	return fmt.Errorf("delete entries %d to %d: in the middle of %d to %d", lo, hi, first, last)
}

// between returns the segments cut down to the entries from first to last.
func (l *Log) between(first, last uint64) []span {
	cut := slices.Clone(l.segments)
	for i := range cut {
		cut[i].First, cut[i].Last = max(cut[i].First, first), min(cut[i].Last, last)
	}
	return slices.DeleteFunc(cut, span.empty)
}

// Close syncs the last high-water mark and closes the files. Closing again does nothing.
func (l *Log) Close() error {
	l.write.Lock()
	defer l.unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	var errs []error
	for _, s := range l.segments {
		errs = append(errs, s.file.Sync(), s.file.Close())
	}
	l.segments, l.closed = nil, true
	return errors.Join(errs...)
}
