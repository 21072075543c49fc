package wal

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// manifest says which files make the log. A file is durable before the manifest lists it
// and is removed only after the manifest has dropped it, so a missing file is damage.
type manifest struct {
	NextID   uint64 `json:"nextId"`
	Segments []span `json:"segments"`
	// OpenEnded says that the last segment may have grown since.
	OpenEnded bool `json:"openEnded"`
}

// Open opens a log or makes a new one. It drops a last append that was never completed. If
// a completed one is missing, the error matches ErrCorrupt.
func Open(opts Options) (*Log, error) {
	l := &Log{opts: opts}
	load := l.load
	if opts.Manifest == nil {
		load = l.create
	}
	if err := load(); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

func (l *Log) create() error {
	if err := os.RemoveAll(l.opts.Dir); err != nil {
		return err
	}
	if err := os.Mkdir(l.opts.Dir, 0o700); err != nil {
		return err
	}
	if err := atomicfile.SyncDir(filepath.Dir(l.opts.Dir)); err != nil {
		return err
	}
	return l.commit(nil, false)
}

func (l *Log) load() error {
	var m manifest
	if err := json.Unmarshal(l.opts.Manifest, &m); err != nil {
		return fmt.Errorf("%w: manifest: %v", ErrCorrupt, err)
	}
	l.nextID = m.NextID
	for i, s := range m.Segments {
		if err := s.open(l.opts.Dir, m.OpenEnded && i == len(m.Segments)-1); err != nil {
			return err
		}
		l.segments = append(l.segments, s)
	}
	return l.checkUnlisted()
}

// checkUnlisted detects a manifest that is older than the files.
func (l *Log) checkUnlisted() error {
	for _, s := range l.unlisted() {
		if s.ID < l.nextID {
			continue
		}
		if f, mark, err := openFile(filepath.Join(l.opts.Dir, s.name())); err == nil {
			f.Close()
			if mark > 0 {
				return fmt.Errorf("%w: %s holds entries and is newer than the manifest", ErrCorrupt, s.name())
			}
		}
	}
	return nil
}

// commit saves a new list of segments, switches to it and removes all other files.
func (l *Log) commit(segments []span, appendable bool) error {
	l.appendable = false
	encoded, err := json.Marshal(manifest{NextID: l.nextID, Segments: segments, OpenEnded: appendable})
	if err == nil {
		err = l.opts.Save(encoded)
	}
	if err != nil {
		return fmt.Errorf("save the list of log segments: %w", err)
	}
	l.mu.Lock()
	old := l.segments
	l.segments, l.appendable = segments, appendable
	l.mu.Unlock()
	for _, s := range slices.DeleteFunc(old, l.lists) {
		l.dropped = append(l.dropped, s.file)
	}
	for _, s := range l.unlisted() {
		_ = os.Remove(filepath.Join(l.opts.Dir, s.name())) // the next commit tries again
	}
	return nil
}

// unlock ends a change and then closes the files that it dropped. Closing a removed file frees its
// blocks, which takes milliseconds for each segment; appends must not wait for that.
func (l *Log) unlock() {
	dropped := l.dropped
	l.dropped = nil
	l.write.Unlock()
	for _, f := range dropped {
		f.Close()
	}
}

// Trim durably removes the files that hold no entry of the log.
func (l *Log) Trim() error {
	l.write.Lock()
	defer l.unlock()
	first, last, err := l.bounds()
	if err != nil {
		return err
	}
	return errors.Join(l.commit(l.between(first, last), false), atomicfile.SyncDir(l.opts.Dir))
}

func (l *Log) lists(s span) bool {
	return slices.ContainsFunc(l.segments, func(listed span) bool { return listed.ID == s.ID })
}

// unlisted returns the segment files that are not part of the log, as far as the directory
// can be read.
func (l *Log) unlisted() (found []span) {
	files, _ := os.ReadDir(l.opts.Dir)
	for _, f := range files {
		var s span
		if _, err := fmt.Sscanf(f.Name(), namePattern, &s.ID); err == nil && !l.lists(s) {
			found = append(found, s)
		}
	}
	return found
}
