//go:build powercut

package powercut

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

// folder is a data directory, opened the way a node opens it.
type folder struct {
	*store.Store
	keeper  *identity.Keeper
	dir     string
	backend store.Backend
}

func (f *folder) open() error {
	log := hclog.NewNullLogger()
	s, err := store.Open(store.Options{
		Dir: f.dir, Backend: f.backend, SegmentBytes: 8 << 10, Retain: 2, CacheEntries: 1,
		LockTimeout: time.Minute, Log: log,
	})
	if err != nil {
		return err
	}
	f.Store = s
	f.keeper, err = identity.Open(identity.Options{Dir: f.dir, NodeID: "n1", Store: s, Log: log})
	if err := errors.Join(err, s.Check()); err != nil {
		return errors.Join(err, s.Close())
	}
	return nil
}

func (f *folder) convert(to store.Backend) error {
	if err := f.Close(); err != nil {
		return err
	}
	_, err := store.Convert(f.dir, to, func(_, _ uint64) error { return nil })
	return errors.Join(err, f.open())
}

func (f *folder) last() uint64 {
	last, _ := f.Log.LastIndex() // fails only after Close
	return max(last, f.Snapshots.LastIndex())
}

func (f *folder) term() uint64 {
	term, _ := f.Stable.GetUint64([]byte("CurrentTerm")) // state reports the error
	return term
}

func (f *folder) append(first, count uint64, size int) error {
	var entries []*raft.Log
	for index := first; index < first+count; index++ {
		// Small numbers look like the headers of WAL frames.
		data := bytes.Repeat([]byte{byte(index%3 + 1)}, size)
		entries = append(entries, &raft.Log{Index: index, Term: f.term(), Data: data})
	}
	return f.Log.StoreLogs(entries)
}

func (f *folder) snapshot(index uint64) error {
	sink, err := f.Snapshots.Create(raft.SnapshotVersionMax, index, f.term(), raft.Configuration{}, 1, nil)
	if err != nil {
		return err
	}
	_, err = sink.Write(bytes.Repeat(fmt.Append(nil, index), 700))
	return errors.Join(err, sink.Close())
}

// state describes identity, term, vote, the newest snapshot and the entries after it. A store may
// drop older entries at any time; open verifies those that are left.
func (f *folder) state() (state string, err error) {
	if id := f.keeper.Identity(); id.Started {
		state = fmt.Sprint(id)
	}
	for _, key := range []string{"CurrentTerm", "LastVoteTerm", "LastVoteCand"} {
		value, err := f.Stable.Get([]byte(key))
		if err != nil && !errors.Is(err, boltdb.ErrKeyNotFound) {
			return "", err
		}
		state += fmt.Sprintf(" %s=%x", key, value)
	}
	for index, last := f.Snapshots.LastIndex()+1, f.last(); index <= last; index++ {
		var e raft.Log
		if err := f.Log.GetLog(index, &e); err != nil {
			return "", err
		}
		state += fmt.Sprintf(" %d/%d:%x", e.Index, e.Term, crc32.ChecksumIEEE(e.Data))
	}
	snapshot, err := f.newestSnapshot()
	return state + snapshot, err
}

func (f *folder) newestSnapshot() (string, error) {
	list, err := f.Snapshots.List()
	if err != nil || len(list) == 0 {
		return "", err
	}
	meta, content, err := f.Snapshots.Open(list[0].ID)
	if err != nil {
		return "", err
	}
	defer content.Close()
	data, err := io.ReadAll(content)
	return fmt.Sprintf(" snapshot %d/%d:%x", meta.Index, meta.Term, crc32.ChecksumIEEE(data)), err
}
