package wal

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// fixture is a Log and a model of what it must hold.
type fixture struct {
	*Log
	t        *testing.T
	options  Options
	failSave bool
	want     []*raft.Log
	term     uint64
}

func newFixture(t *testing.T, segmentBytes int64) *fixture {
	f := &fixture{t: t}
	f.options = Options{Dir: filepath.Join(t.TempDir(), "wal"), SegmentBytes: segmentBytes, Save: func(m []byte) error {
		if f.failSave {
			return errors.New("disk full")
		}
		f.options.Manifest = m
		return nil
	}}
	f.must(f.reopen())
	t.Cleanup(func() { f.Close() })
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) reopen() error {
	if f.Log != nil {
		f.Close()
	}
	l, err := Open(f.options)
	if err == nil {
		f.Log = l
	}
	return err
}

func (f *fixture) ends() (first, last uint64) {
	if len(f.want) == 0 {
		return 0, 0
	}
	return f.want[0].Index, f.want[len(f.want)-1].Index
}

func (f *fixture) append(gap, count uint64) error {
	_, last := f.ends()
	f.term++
	var entries []*raft.Log
	for i := range count {
		entries = append(entries, &raft.Log{
			Index: last + 1 + gap + i, Term: f.term, Type: raft.LogBarrier, Data: fmt.Append(nil, "data", i), Extensions: []byte{7},
		})
	}
	if err := f.StoreLogs(entries); err != nil {
		return err
	}
	if gap > 0 {
		f.want = nil
	}
	f.want = append(f.want, entries...)
	return nil
}

func (f *fixture) delete(lo, hi uint64) error {
	if err := f.DeleteRange(lo, hi); err != nil {
		return err
	}
	f.want = slices.DeleteFunc(f.want, func(e *raft.Log) bool { return lo <= e.Index && e.Index <= hi })
	return nil
}

// verify fails the test if the log silently differs from the model. It returns read errors.
func (f *fixture) verify() error {
	f.t.Helper()
	for _, want := range f.want {
		var got raft.Log
		if err := f.GetLog(want.Index, &got); err != nil && err != raft.ErrLogNotFound {
			return err
		}
		if !reflect.DeepEqual(&got, want) {
			f.t.Fatalf("read %+v, want %+v", got, want)
		}
	}
	first, last, err := f.bounds()
	if wantFirst, wantLast := f.ends(); first != wantFirst || last != wantLast {
		f.t.Fatalf("entries %d to %d, want %d to %d", first, last, wantFirst, wantLast)
	}
	return err
}

// tail returns the path of the last segment and its content without the zeros ahead.
func (f *fixture) tail() (string, []byte) {
	file := f.segments[len(f.segments)-1].file
	content, err := os.ReadFile(file.os.Name())
	f.must(err)
	return file.os.Name(), content[:markPage+file.used]
}

func TestLog_FollowsTheModelThroughRestartsAndFailedSaves(t *testing.T) {
	f, random := newFixture(t, 400), rand.New(rand.NewPCG(1, 2))
	for range 600 {
		first, last := f.ends()
		some := first + random.Uint64N(last-first+1)
		f.failSave = random.IntN(8) == 0
		var err error
		switch random.IntN(12) {
		case 0:
			err = f.delete(first, some)
		case 1:
			err = f.delete(some, last)
		case 2:
			err = f.append(5, 2)
		case 3, 4:
			f.must(f.reopen())
		default:
			err = f.append(0, 1+random.Uint64N(4))
		}
		if !f.failSave {
			f.must(err)
		}
		f.must(f.verify())
	}
	f.failSave = false
	f.must(f.delete(f.ends()))
	if left, _ := os.ReadDir(f.options.Dir); len(left) > 0 {
		t.Errorf("an empty log keeps %v", left)
	}
}

func TestLog_DamageNeverDropsOrChangesAnEntrySilently(t *testing.T) {
	f := newFixture(t, 1<<20)
	f.must(errors.Join(f.append(0, 2), f.append(0, 1)))
	path, whole := f.tail()
	for at := range whole {
		if at >= 8+crcLen && at < markPage {
			continue
		}
		flipped := bytes.Clone(whole)
		flipped[at] ^= 1 << (at % 7)
		for _, damaged := range [][]byte{flipped, whole[:at]} {
			f.must(os.WriteFile(path, damaged, 0o600))
			err := f.reopen()
			if err == nil {
				err = f.verify()
			}
			if err != nil && !errors.Is(err, ErrCorrupt) {
				t.Errorf("byte %d: %v", at, err)
			}
		}
	}
	f.must(os.Remove(path))
	if err := f.reopen(); !errors.Is(err, ErrCorrupt) {
		t.Errorf("missing file: %v", err)
	}
}

func TestLog_TornAppendIsDroppedAndTheLogGoesOn(t *testing.T) {
	for hole := 0; hole < 96; hole += 16 {
		f := newFixture(t, 1<<20)
		f.must(f.append(0, 2))
		_, before := f.tail()
		f.must(f.append(0, 2))
		path, torn := f.tail()
		copy(torn, before) // power failed during the sync: the old mark, and a hole
		clear(torn[len(before)+hole:][:16])
		f.must(os.WriteFile(path, torn, 0o600))
		f.want = f.want[:2]
		f.must(errors.Join(f.reopen(), f.verify(), f.append(0, 1), f.reopen(), f.verify()))
	}
}

func TestLog_FailedWriteLeavesTheLogUsable(t *testing.T) {
	f := newFixture(t, 1<<20)
	f.must(f.append(0, 2))
	file := f.segments[0].file
	readOnly, err := os.Open(file.os.Name())
	f.must(errors.Join(err, file.Close()))
	file.os = readOnly
	if f.append(0, 1) == nil {
		t.Fatal("the write did not fail")
	}
	f.must(errors.Join(f.verify(), f.append(0, 1), f.reopen(), f.verify()))
}

func TestLog_OutdatedManifestIsDamage(t *testing.T) {
	f := newFixture(t, 1)
	f.must(f.append(0, 1))
	outdated := f.options.Manifest
	f.must(f.append(0, 1))
	f.options.Manifest = outdated
	if err := f.reopen(); !errors.Is(err, ErrCorrupt) {
		t.Errorf("got %v, want ErrCorrupt", err)
	}
}

func TestLog_RefusesOverwritesAndHoles(t *testing.T) {
	f := newFixture(t, 1<<20)
	f.must(f.append(0, 3))
	if f.StoreLog(&raft.Log{Index: 3}) == nil || f.DeleteRange(2, 2) == nil {
		t.Error("accepted")
	}
	f.must(f.verify())
}

type closerFunc func() error

func (f closerFunc) Close() error { return f() }

func TestDeleteRange_FreesFilesWithoutHoldingUpAppends(t *testing.T) {
	f := newFixture(t, 1)
	f.must(errors.Join(f.StoreLog(&raft.Log{Index: 1}), f.StoreLog(&raft.Log{Index: 2})))
	old, checked := f.segments[0].file, false
	f.dropped = append(f.dropped, closerFunc(func() error {
		if checked = f.write.TryLock(); checked {
			f.write.Unlock()
		}
		f.must(old.Sync()) // still open
		return nil
	}))
	f.must(f.DeleteRange(1, 1))
	if err := old.Close(); !checked || !errors.Is(err, os.ErrClosed) {
		t.Errorf("appends were possible: %v; closing the dropped file again: %v", checked, err)
	}
}
