package store

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
)

func replaceIn(file, old, replacement string) func(dir string) error {
	return func(dir string) error {
		text, err := os.ReadFile(filepath.Join(dir, file))
		text = bytes.Replace(text, []byte(old), []byte(replacement), 1)
		return errors.Join(err, os.WriteFile(filepath.Join(dir, file), text, 0o600))
	}
}

func overwrite(file, text string) func(dir string) error {
	return func(dir string) error { return os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600) }
}

func remove(file string) func(dir string) error {
	return func(dir string) error { return os.Remove(filepath.Join(dir, file)) }
}

// checkWithDamagedSnapshots damages both snapshots of a store whose log is compacted up to an index.
func checkWithDamagedSnapshots(t *testing.T, compacted uint64, damage func(dir string) error) (dir string, err error) {
	dir = t.TempDir()
	populate(t, dir)
	s, err := open(t, dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, index := range []uint64{60, writtenEntries} {
		sink, err := s.Snapshots.Create(raft.SnapshotVersionMax, index, 3, raft.Configuration{}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, err = sink.Write([]byte("the state"))
		if err := errors.Join(err, sink.Close(), damage(filepath.Join(dir, "snapshots", sink.ID()))); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(s.Log.DeleteRange(1, compacted), s.Close()); err != nil {
		t.Fatal(err)
	}
	if s, err = open(t, dir, nil); err != nil {
		return dir, err
	}
	defer s.Close()
	return dir, s.Check()
}

func TestCheck_DamagedSnapshots(t *testing.T) {
	for name, test := range map[string]struct {
		damage func(dir string) error
		// replayed says that Raft passes over the snapshots, so that a whole log is enough.
		replayed bool
	}{
		"state changed":    {damage: replaceIn("state.bin", "state", "stale")},
		"state empty":      {damage: overwrite("state.bin", "")},
		"state missing":    {damage: remove("state.bin")},
		"other checksum":   {damage: replaceIn("meta.json", `"CRC"`, `"CRD"`)},
		"other index":      {damage: replaceIn("meta.json", `"Index":`, `"Index":1`)},
		"other term":       {damage: replaceIn("meta.json", `"Term":3`, `"Term":2`)},
		"other size":       {damage: replaceIn("meta.json", `"Size":9`, `"Size":8`)},
		"other version":    {damage: replaceIn("meta.json", `"Version":1`, `"Version":0`)},
		"other id":         {damage: replaceIn("meta.json", `"ID":"3`, `"ID":"2`)},
		"metadata no JSON": {damage: overwrite("meta.json", "\x00\x00"), replayed: true},
		"metadata missing": {damage: remove("meta.json"), replayed: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, compacted := range []uint64{0, 30, writtenEntries} {
				dir, err := checkWithDamagedSnapshots(t, compacted, test.damage)
				if compacted > 0 || !test.replayed {
					wantDamage(t, err, dir)
				} else if err != nil {
					t.Errorf("with a whole log: %v", err)
				}
			}
		})
	}
}

func TestOpen_SnapshotsIsAFile(t *testing.T) {
	dir := t.TempDir()
	if err := overwrite("snapshots", "x")(dir); err != nil {
		t.Fatal(err)
	}
	_, err := open(t, dir, nil)
	wantDamage(t, err, dir)
}
