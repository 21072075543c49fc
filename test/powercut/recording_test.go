//go:build powercut

package powercut

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"
)

var (
	tries   = flag.Int("tries", 4, "subsets of the unsynced changes to try at each point")
	scratch = flag.String("scratch", "", "`directory` for the images; a RAM disk is fastest")
)

// dataDir has two levels, both of which the node must create.
const dataDir = "lib/data"

// parallel is the number of images that are checked at once.
const parallel = 4

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// recording is what several processes, one after another, do to the directory root.
type recording struct{ root, trace string }

func newRecording(t *testing.T) recording {
	root, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	return recording{root, filepath.Join(t.TempDir(), "trace")}
}

// command needs a pipe as its standard error: Wait then also waits for strace to end.
func (r recording) command(t *testing.T, program ...string) *exec.Cmd {
	line := Strace(r.trace, program...)
	return exec.CommandContext(t.Context(), line[0], line[1:]...)
}

func (r recording) run(t *testing.T, program ...string) {
	t.Helper()
	if out, err := r.command(t, program...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", program, err, out)
	}
}

// ops returns the recorded ops, with acknowledgements as the only Output. It fails the test unless
// they reproduce the real directory byte for byte.
func (r recording) ops(t *testing.T, acknowledges func(output string) bool) []Op {
	trace, err := os.ReadFile(r.trace)
	must(t, err)
	ops, err := Parse(string(trace), r.root, acknowledges)
	must(t, err)
	actual, err := ReadImage(r.root)
	must(t, err)
	if replayed := Final(ops); !maps.Equal(replayed, actual) {
		t.Fatalf("the recording is incomplete: it gives\n%s\nthe directory has\n%s", listing(replayed), listing(actual))
	}
	return ops
}

// checker judges a data directory that lost power after so many acknowledgements.
type checker func(dir string, acknowledged int) error

func (check checker) cut(ops []Op, cut Cut) error {
	root, err := os.MkdirTemp(*scratch, "powercut")
	if err != nil {
		return err
	}
	defer os.RemoveAll(root)
	if err := cut.Image.Write(root); err != nil {
		return err
	}
	if err := check(filepath.Join(root, dataDir), cut.Outputs); err != nil {
		op := ops[cut.After]
		return fmt.Errorf("cut after call %d (%s %s) and %d acknowledgements: %w",
			cut.After, op.Kind, op.Path, cut.Outputs, err)
	}
	return nil
}

// everyCut checks the cuts of a run and gives up after a few failures.
func (check checker) everyCut(t *testing.T, ops []Op) {
	var group errgroup.Group
	group.SetLimit(parallel)
	var failures atomic.Int64
	images, acknowledged := 0, 0
	for cut := range Cuts(ops, *tries) {
		if failures.Load() >= 5 {
			break
		}
		images, acknowledged = images+1, cut.Outputs
		group.Go(func() error {
			if err := check.cut(ops, cut); err != nil {
				failures.Add(1)
				t.Errorf("%v\n%s", err, listing(cut.Image))
			}
			return nil
		})
	}
	must(t, group.Wait())
	t.Logf("%d points, %d acknowledgements, %d disk images, %d failed", len(ops), acknowledged, images, failures.Load())
}

// noticesWithout fails the test unless a run without the syncs of the matching paths fails the check.
func (check checker) noticesWithout(t *testing.T, ops []Op, pattern string) {
	first, planted := len(ops), slices.Clone(ops)
	for i, op := range ops {
		if matches, _ := filepath.Match(pattern, op.Path); matches && op.Kind == Sync {
			first, planted[i].Overlap = min(first, i), i // it covers nothing
		}
	}
	for cut := range Cuts(planted, 2) {
		if cut.After >= first && ops[cut.After].Kind == Output && check.cut(planted, cut) != nil {
			t.Logf("without the syncs of %s: caught after call %d", pattern, cut.After)
			return
		}
	}
	t.Errorf("without the syncs of %s: MISSED", pattern)
}

func listing(image Image) (files []string) {
	for _, name := range slices.Sorted(maps.Keys(image)) {
		files = append(files, fmt.Sprintf("%s:%d", name, len(image[name])))
	}
	return files
}
