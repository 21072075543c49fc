package store

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
)

func openAs(t testing.TB, dir string, backend Backend) *Store {
	t.Helper()
	s, err := open(t, dir, func(o *Options) { o.Backend = backend })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func filledAs(t *testing.T, backend Backend, entries int) (string, *Store) {
	t.Helper()
	dir := t.TempDir()
	s := openAs(t, dir, backend)
	if err := s.Stable.SetUint64(keyTerm, 3); err != nil {
		t.Fatal(err)
	}
	fill(t, s, entries)
	return dir, s
}

func wantLog(t *testing.T, s *Store, backend Backend, last uint64) {
	t.Helper()
	got, _ := s.Log.LastIndex()
	term, _ := s.number(keyTerm)
	if err := errors.Join(s.Check(), s.Close()); err != nil || s.Backend() != backend || got != last || term != 3 {
		t.Fatalf("%s up to %d in term %d, %v; want %s up to %d in term 3", s.Backend(), got, term, err, backend, last)
	}
}

func noProgress(_, _ uint64) error { return nil }

func TestConvert_OnlyACompleteConversionChangesTheBackend(t *testing.T) {
	for from, to := range map[Backend]Backend{Bolt: WAL, WAL: Bolt} {
		dir, s := filledAs(t, from, 600)
		// An interrupted conversion, after which the node runs and truncates its log.
		_, err := s.copyLog(to, noProgress)
		if err := errors.Join(err, s.Log.DeleteRange(591, 600), s.Close()); err != nil {
			t.Fatal(err)
		}
		wantLog(t, openAs(t, dir, to), from, 590)
		for _, was := range []Backend{from, to} {
			if got, err := Convert(dir, to, noProgress); got != was || err != nil {
				t.Fatalf("to %s: from %s, %v", to, got, err)
			}
			wantLog(t, openAs(t, dir, from), to, 590)
		}
	}
}

func TestConvert_LogWithAGapBehindASnapshot(t *testing.T) {
	dir, s := filledAs(t, Bolt, 10)
	sink, err := s.Snapshots.Create(1, 1<<40, 1, raft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(sink.Close(), s.Log.StoreLog(&raft.Log{Index: 1<<40 + 1, Term: 1}), s.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := Convert(dir, WAL, noProgress); err != nil {
		t.Fatal(err)
	}
	wantLog(t, openAs(t, dir, WAL), WAL, 1<<40+1)
}

func TestConvert_RefusesARunningNodeAndADamagedLog(t *testing.T) {
	dir, s := filledAs(t, WAL, 10)
	if _, err := Convert(dir, Bolt, noProgress); !errors.Is(err, ErrLocked) {
		t.Errorf("got %v, want ErrLocked", err)
	}
	if err := errors.Join(s.Close(), os.RemoveAll(filepath.Join(dir, walDir))); err != nil {
		t.Fatal(err)
	}
	if _, err := Convert(dir, Bolt, noProgress); !errors.Is(err, ErrDamaged) {
		t.Errorf("got %v, want ErrDamaged", err)
	}
}

// BenchmarkBackend appends entries of the size that 64 registering clients produce.
func BenchmarkBackend(b *testing.B) {
	for _, backend := range []Backend{Bolt, WAL} {
		b.Run(string(backend), func(b *testing.B) {
			s, data := openAs(b, b.TempDir(), backend), make([]byte, 3400)
			for index := uint64(1); b.Loop(); index++ {
				if err := s.Log.StoreLog(&raft.Log{Index: index, Term: 1, Data: data}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
