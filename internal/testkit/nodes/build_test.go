package nodes

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBuild_TakesTheBinaryThatTheEnvironmentNames(t *testing.T) {
	made := filepath.Join(t.TempDir(), "made")
	if err := os.WriteFile(made, nil, 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("ROLLCALL_BINARY", made)
	if got, err := Build(t.TempDir()); got != made || err != nil {
		t.Errorf("%q, %v, want %q", got, err, made)
	}
	t.Setenv("ROLLCALL_BINARY", made+"-not")
	if got, err := Build(t.TempDir()); err == nil || !strings.Contains(err.Error(), made+"-not") {
		t.Errorf("%q, %v for a file that is not there", got, err)
	}
}
