package store

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
	"github.com/rollcall-io/rollcall/raftnode/store/wal"
)

// Backend says where the log entries are. Term and vote are always in raft.db.
type Backend string

// The backends.
const (
	Bolt Backend = "bolt" // in raft.db
	WAL  Backend = "wal"  // in segment files under wal/
)

// Validate refuses an unknown backend.
func (b Backend) Validate() error {
	if b != Bolt && b != WAL {
		return fmt.Errorf("log store %q: must be %s or %s", b, WAL, Bolt)
	}
	return nil
}

const (
	walDir       = "wal"
	segmentBytes = 16 << 20
	copyBatch    = 256 // entries per append of a conversion
)

// keyManifest holds the list of WAL segments. Its presence alone selects the backend, and
// it makes versions without the WAL refuse the directory.
var keyManifest = []byte("WALManifest")

// Backend returns the backend in use.
func (s *Store) Backend() Backend {
	if s.wal != nil {
		return WAL
	}
	return Bolt
}

// openWAL opens the WAL if the directory has one, or is new and is to get one.
func (s *Store) openWAL(opts Options) error {
	manifest, err := s.votes.Get(keyManifest)
	if errors.Is(err, boltdb.ErrKeyNotFound) {
		if fresh, err := s.fresh(); err != nil || !fresh || opts.Backend != WAL {
			return err
		}
	} else if err != nil {
		return err
	}
	s.wal, err = wal.Open(wal.Options{
		Dir: filepath.Join(opts.Dir, walDir), SegmentBytes: cmp.Or(opts.SegmentBytes, segmentBytes), Manifest: manifest,
		Save: func(m []byte) error { return s.votes.put(keyManifest, seal(m)) },
	})
	if errors.Is(err, wal.ErrCorrupt) {
		return s.guard.damagef("%v", err)
	}
	return err
}

// fresh reports whether Raft has never written to a raft.db that has no manifest. If raft.db
// holds the log, it removes the segments that an interrupted conversion left behind: beside a
// log that is emptied later, they would look like a lost manifest.
func (s *Store) fresh() (bool, error) {
	last, err := s.log.LastIndex()
	if err != nil {
		return false, err
	}
	if last > 0 {
		return false, removeWAL(s.guard.dir)
	}
	term, err := s.number(keyTerm)
	if segments, _ := os.ReadDir(filepath.Join(s.guard.dir, walDir)); term > 0 && len(segments) > 0 {
		return false, s.guard.damagef("raft.db has lost the list of the files in %s/", walDir)
	}
	return term == 0, err
}

func removeWAL(dir string) error {
	return errors.Join(os.RemoveAll(filepath.Join(dir, walDir)), atomicfile.SyncDir(dir))
}

// Progress is told how many entries a conversion has copied; an error ends the conversion.
type Progress func(copied, total uint64) error

// Convert moves the log of a stopped node to another backend and returns the backend that
// it had. It verifies and copies all entries, then switches in one transaction, so an
// interrupted conversion changes nothing. Errors include ErrLocked and ErrDamaged.
func Convert(dir string, to Backend, progress Progress) (from Backend, err error) {
	if err := to.Validate(); err != nil {
		return "", err
	}
	if _, err := os.Stat(filepath.Join(dir, fileName)); err != nil {
		return "", fmt.Errorf("%s is not the data directory of a node: %w", dir, err)
	}
	s, err := Open(Options{Dir: dir, Retain: 2, CacheEntries: 1, LockTimeout: time.Second, Log: hclog.NewNullLogger()})
	if err != nil {
		return "", err
	}
	from = s.Backend()
	if err := s.Check(); err != nil || from == to {
		return from, errors.Join(err, s.Close())
	}
	manifest, err := s.copyLog(to, progress)
	if err := errors.Join(err, s.Close()); err != nil {
		return from, fmt.Errorf("copy the log: %w", err)
	}
	return from, switchBackend(dir, manifest)
}

// copyLog fills the backend that is not in use. The manifest is nil for Bolt.
func (s *Store) copyLog(to Backend, progress Progress) (manifest []byte, err error) {
	if to == Bolt {
		if err := s.bolt.DeleteRange(0, math.MaxUint64); err != nil { // left by an interrupted run
			return nil, err
		}
		// An empty log must have no files when the manifest goes; see fresh.
		return nil, errors.Join(copyEntries(s.bolt, s.log, progress), s.wal.Trim())
	}
	target, err := wal.Open(wal.Options{
		Dir: filepath.Join(s.guard.dir, walDir), SegmentBytes: segmentBytes,
		Save: func(m []byte) error { manifest = m; return nil },
	})
	if err != nil {
		return nil, err
	}
	err = errors.Join(copyEntries(target, s.log, progress), target.Close())
	return manifest, err
}

// copyEntries copies the entries behind the last gap; a snapshot covers all before it.
func copyEntries(to, from raft.LogStore, progress Progress) error {
	last, err := from.LastIndex()
	if err != nil {
		return err
	}
	before := last
	for ; before > 0; before-- {
		if err := from.GetLog(before, new(raft.Log)); errors.Is(err, raft.ErrLogNotFound) {
			break
		}
	}
	var batch []*raft.Log
	for index := before + 1; index <= last; index++ {
		entry := new(raft.Log)
		if err := from.GetLog(index, entry); err != nil {
			return err
		}
		if batch = append(batch, entry); len(batch) < copyBatch && index < last {
			continue
		}
		if err := errors.Join(to.StoreLogs(batch), progress(index-before, last-before)); err != nil {
			return err
		}
		batch = batch[:0]
	}
	return nil
}

// switchBackend makes the copy the log and drops the original. It uses bbolt directly,
// because raft-boltdb cannot delete a key, and fails if a node has started meanwhile.
func switchBackend(dir string, manifest []byte) error {
	db, err := bbolt.Open(filepath.Join(dir, fileName), 0o600, &bbolt.Options{
		Timeout: 100 * time.Millisecond, NoFreelistSync: true,
	})
	if err != nil {
		return fmt.Errorf("switch the log store: %w", err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		conf, logs := tx.Bucket([]byte("conf")), []byte("logs")
		if manifest == nil {
			return conf.Delete(keyManifest)
		}
		// A node that ran meanwhile has removed the copy.
		if _, err := os.Stat(filepath.Join(dir, walDir)); err != nil {
			return fmt.Errorf("switch the log store: %w", err)
		}
		if err := tx.DeleteBucket(logs); err != nil {
			return err
		}
		_, err := tx.CreateBucket(logs)
		return errors.Join(err, conf.Put(keyManifest, seal(manifest)))
	})
	if err == nil && manifest == nil {
		err = removeWAL(dir)
	}
	return errors.Join(err, db.Close())
}
