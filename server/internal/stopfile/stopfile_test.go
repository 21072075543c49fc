package stopfile

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func written(t *testing.T) (path string, content []byte) {
	path = filepath.Join(t.TempDir(), "file")
	must(t, Write(path, "run", func(out *json.Encoder) error { return out.Encode("content") }))
	content, err := os.ReadFile(path)
	must(t, err)
	return path, content
}

func refused(t *testing.T, path, run, why string) {
	t.Helper()
	if _, err := Take(path, run); err == nil || !strings.Contains(err.Error(), why) {
		t.Errorf("got %v, want %q", err, why)
	}
	if _, err := Take(path, run); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file has stayed: %v", err)
	}
}

func TestTake_LeavesNothingBehind(t *testing.T) {
	path, _ := written(t)
	must(t, os.WriteFile(path+".1.partial", nil, 0o600))
	in, err := Take(path, "run")
	must(t, err)
	var got string
	must(t, in.Decode(&got))
	left, err := os.ReadDir(filepath.Dir(path))
	if got != "content" || len(left) > 0 || err != nil {
		t.Error(got, left, err)
	}
}

func TestTake_RefusesAnotherRun(t *testing.T) {
	path, _ := written(t)
	refused(t, path, "later", "not from the last run")
}

func TestTake_RefusesDamage(t *testing.T) {
	path, content := written(t)
	for _, size := range []int{0, len(content) / 2, len(content) - 1} {
		must(t, os.WriteFile(path, content[:size], 0o600))
		refused(t, path, "run", "damaged")
	}
	content[len(content)/2] ^= 1
	must(t, os.WriteFile(path, content, 0o600))
	refused(t, path, "run", "damaged")
}

func TestTake_RefusesAClockThatWentBack(t *testing.T) {
	path, _ := written(t)
	synctest.Test(t, func(t *testing.T) { refused(t, path, "run", "clock") }) // begins in 2000
}

func TestTake_RefusesACopy(t *testing.T) {
	path, content := written(t)
	original := born(path)
	if original == 0 {
		t.Skip("this file system does not say when a file was made")
	}
	for born(path) == original { // until the file system's clock ticks
		must(t, os.Remove(path))
		must(t, os.WriteFile(path, content, 0o600))
	}
	refused(t, path, "run", "a copy")
}
