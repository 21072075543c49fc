package archive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

var (
	update = flag.Bool("update", false, "write testdata/format-1.rcbak")
	noon   = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func stateOf(snapshot []byte) (*state.State, error) {
	s, _, err := state.Read(bytes.NewReader(snapshot))
	return s, err
}

// released are the states of the snapshot files of all formats, the oldest first.
func released() (all []*state.State) {
	for level := 1; level <= codec.Level; level++ {
		path := filepath.Join("../../../fsm/testdata", fmt.Sprintf("snapshot-v%d.bin", level))
		all = append(all, must(stateOf(must(os.ReadFile(path)))))
	}
	return all
}

func newest() *state.State { return released()[codec.Level-1] }

func bytesOf(write func(io.Writer) error) []byte {
	var b bytes.Buffer
	return must(&b, write(&b)).Bytes()
}

func backupOf(s *state.State) *Backup { return must(New(s.Capture(), "n1", "v1", noon)) }

func open(file []byte) (*File, error) { return Open(bytes.NewReader(file), int64(len(file))) }

// withMirrorsOf is a cluster that has none of the source's own contents. A restore takes no mirror from a backup.
func withMirrorsOf(source *state.State) *state.State {
	live := state.New()
	live.Globals.Level = codec.Level
	live.Succeed(source, command.RestoreSwitch{}, noon.UnixMilli())
	return live
}

// restore does what Apply does with an exact restore, and reads the result back from its snapshot.
func restore(file *File, live *state.State) *state.State {
	next, _, err := state.Read(file.Snapshot())
	must(next, err).Succeed(live, command.RestoreSwitch{ID: "r1"}, noon.UnixMilli())
	return must(stateOf(bytesOf(next.Capture().Write)))
}

func sealed(body []byte) []byte {
	sum := sha256.Sum256(body)
	return slices.Concat(body, sum[:])
}

func TestOpen_RefusesEveryFlipAndEveryCut(t *testing.T) {
	b := backupOf(newest())
	file := bytesOf(b.Write)
	if f := must(open(file)); f.Manifest != b.Manifest || b.Size() != int64(len(file)) {
		t.Fatalf("read %+v of %d bytes, wrote %+v of %d", f.Manifest, len(file), b.Manifest, b.Size())
	}
	for i := range file {
		if _, err := open(file[:i]); err == nil {
			t.Fatalf("accepted when cut at byte %d", i)
		}
		for _, mask := range []byte{1 << (i % 8), 0xff} {
			file[i] ^= mask
			if _, err := open(file); !errors.Is(err, ErrDamaged) && !errors.Is(err, ErrNotBackup) {
				t.Fatalf("byte %d xor %#x: %v", i, mask, err)
			}
			file[i] ^= mask
		}
	}
	if _, err := open(append(file, 0)); err == nil {
		t.Fatal("accepted with a byte appended")
	}
	t.Logf("%d bytes", len(file))
}

func TestOpen_RefusesAWrongManifestUnderARightChecksum(t *testing.T) {
	file := bytesOf(backupOf(newest()).Write)
	for after, want := range map[string]error{
		magic: ErrNewer, `"featureLevel":`: ErrNewer,
		`"instances":`: ErrDamaged, `"digest":"`: ErrDamaged, `"stateBytes":`: ErrDamaged, `{`: ErrDamaged,
	} {
		edited := bytes.Replace(file[:len(file)-sha256.Size], []byte(after), []byte(after+"9"), 1)
		if _, err := open(sealed(edited)); !errors.Is(err, want) {
			t.Errorf("a 9 after %s: %v, want %v", after, err, want)
		}
	}
}

func TestOpen_ReadsTheReleasedFormat(t *testing.T) {
	const path = "testdata/format-1.rcbak"
	if *update {
		must(0, os.WriteFile(path, bytesOf(backupOf(released()[1]).Write), 0o644))
	}
	if loaded := must(must(open(must(os.ReadFile(path)))).Load()); len(loaded.Namespaces()) == 0 {
		t.Error("it is empty")
	}
}

func TestRestore_KeepsTheContentsAndTheClustersOwn(t *testing.T) {
	for _, source := range released() {
		source.SetMembers(roster.Roster{{ID: "lost", Address: "lost:1", Incarnation: "1", State: roster.Voter}})
		live := withMirrorsOf(source)
		live.Index, live.Globals = 5_000_000_000, codec.Globals{ClusterID: "own", Level: codec.Level, DeletedStamp: 1 << 50}
		live.SetMembers(roster.Roster{{ID: "here", Address: "here:1", Incarnation: "2", State: roster.Voter}})
		file := must(open(bytesOf(backupOf(source).Write)))

		got := restore(file, live)
		if m := backupOf(got).Manifest; m.Digest != file.Manifest.Digest || m.ClusterID != "own" || m.Level != codec.Level {
			t.Errorf("restored %+v from %+v", m, file.Manifest)
		}
		if backupOf(live).Manifest.Digest == file.Manifest.Digest {
			t.Error("an empty state has the same digest")
		}
		if !slices.Equal(got.Members, live.Members) || got.Index < live.Index+1_000_000_000 {
			t.Errorf("members %v, index %d", got.Members, got.Index)
		}
		for _, svc := range got.Reg.Services(got.Reg.Namespaces()[0]) {
			if svc.Revision != got.Index || svc.Stamp <= live.Globals.DeletedStamp {
				t.Errorf("%s: revision %d, stamp %d", svc.Key, svc.Revision, svc.Stamp)
			}
		}
	}
}

func TestPlan_RefusesAClusterOfALowerLevel(t *testing.T) {
	file := must(open(bytesOf(backupOf(newest()).Write)))
	if _, err := file.Plan(released()[0].Capture(), exact); !errors.Is(err, registry.ErrUnsupported) {
		t.Errorf("got %v", err)
	}
}

// The checksum is made right, so that the fuzzer gets past it.
func FuzzOpen(f *testing.F) {
	file := bytesOf(backupOf(newest()).Write)
	f.Add(file[:len(file)-sha256.Size])
	f.Fuzz(func(t *testing.T, body []byte) {
		opened, err := open(sealed(body))
		if err == nil {
			_, err = opened.Load()
		}
		if err != nil && !errors.Is(err, ErrDamaged) && !errors.Is(err, ErrNewer) && !errors.Is(err, ErrNotBackup) {
			t.Errorf("an error of no known kind: %v", err)
		}
	})
}
