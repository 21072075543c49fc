package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	boltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
	"github.com/rollcall-io/rollcall/raftnode/store/boltcheck"
)

// fileName is the name of the bbolt file in the data directory.
const fileName = "raft.db"

// openBolt opens the file, or makes it. It is looked at before, since bbolt ends the
// process with a panic over pages that it cannot make sense of.
func openBolt(opts Options, g *guard) (bolt *boltdb.BoltStore, err error) {
	path := filepath.Join(opts.Dir, fileName)
	if err := createBolt(path); err != nil {
		return nil, refusal(err, path, opts)
	}
	if err := checkFile(path, opts, g); err != nil {
		return nil, err
	}
	err = g.run("open", func() error {
		bolt, err = boltdb.New(boltdb.Options{
			Path: path,
			BoltOptions: &bbolt.Options{
				Timeout: opts.LockTimeout,
				// After a long deletion the freelist holds 100,000 pages; written with every
				// append it makes each of them six times as slow.
				NoFreelistSync: true,
				FreelistType:   bbolt.FreelistMapType,
			},
			// Equal on all nodes and for the life of the data; see the transport.
			MsgpackUseNewTimeFormat: true,
		})
		return err
	})
	if err != nil {
		return nil, refusal(err, path, opts)
	}
	removeDrafts(opts.Dir)
	return bolt, nil
}

// draftPattern names a new file until it is complete.
const draftPattern = fileName + ".*" + atomicfile.Partial

// createBolt makes an empty database unless path exists. bbolt would write its first pages in
// place, where a power cut leaves a file that cannot be told from a damaged one.
func createBolt(path string) error {
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	draft, err := os.CreateTemp(filepath.Dir(path), draftPattern)
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name())
	db, err := bbolt.Open(draft.Name(), 0o600, nil)
	if err == nil {
		err = db.Close()
	}
	if err := errors.Join(err, draft.Close()); err != nil {
		return err
	}
	// Unlike a rename, a link never replaces the file of a process that was faster. On a file
	// system without links, bbolt makes the file in place.
	_ = os.Link(draft.Name(), path)
	return nil
}

// removeDrafts removes what a crash in createBolt left behind. The next start retries a failure.
func removeDrafts(dir string) {
	drafts, _ := fs.Glob(os.DirFS(dir), draftPattern)
	for _, name := range drafts {
		_ = os.Remove(filepath.Join(dir, name))
	}
}

// checkFile looks at all pages of a file that is there. It reads as much as bbolt does
// when it opens one.
func checkFile(path string, opts Options, g *guard) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil
	}
	if err != nil {
		return fmt.Errorf("look at log store: %w", err)
	}
	err = g.run("open", func() error {
		// Only to read, and locked against another process that writes.
		db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: opts.LockTimeout})
		if err != nil {
			return err
		}
		return errors.Join(checkPages(path, db, g), db.Close())
	})
	if refused := (*fs.PathError)(nil); err == nil || errors.Is(err, ErrDamaged) || errors.Is(err, bolterrors.ErrTimeout) || errors.As(err, &refused) {
		return refusal(err, path, opts)
	}
	return g.damagef("%s: %v", fileName, err)
}

// names are the buckets of the file and, of the one with names in it, those: a name that
// lost a bit would be a log or a vote that was forgotten.
var names = map[string][]string{
	"logs": nil,
	"conf": {string(keyTerm), string(keyVoteTerm), string(keyVoteCandidate), string(keyIncarnation), string(keyManifest)},
}

func checkPages(path string, db *bbolt.DB, g *guard) error {
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("look at log store: %w", err)
	}
	defer file.Close()
	if err := boltcheck.Check(file, db, names); err != nil {
		return g.damagef("%s: %v", fileName, err)
	}
	return nil
}

// refusal says why a file was not opened.
func refusal(err error, path string, opts Options) error {
	switch {
	case err == nil || errors.Is(err, ErrDamaged):
		return err
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("%w: %s (stop that one, or give this one another with --data-dir)", ErrLocked, opts.Dir)
	}
	return fmt.Errorf("open log store %s: %w", path, err)
}
