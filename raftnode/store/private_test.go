//go:build unix

package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// lay makes files, and folders for names that end with a slash, which everybody may read.
func lay(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		path := filepath.Join(dir, name)
		var err error
		if strings.HasSuffix(name, "/") {
			err = os.MkdirAll(path, 0o755)
		} else {
			err = os.WriteFile(path, nil, 0o755)
		}
		if err := errors.Join(err, os.Chmod(path, 0o755)); err != nil {
			t.Fatal(err)
		}
	}
}

func wantMode(t *testing.T, want fs.FileMode, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if got := info.Mode().Perm(); got != want {
			t.Errorf("%s has the mode %o, want %o", name, got, want)
		}
	}
}

func openUntilCleanup(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := open(t, dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestPrivate_ASnapshotBeforeItHasContent(t *testing.T) {
	dir := t.TempDir()
	lay(t, dir, "./", "lost+found/")
	s := openUntilCleanup(t, dir)
	sink, err := s.Snapshots.Create(raft.SnapshotVersionMax, 1, 1, raft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	snapshot := filepath.Join(dir, "snapshots", sink.ID())
	wantMode(t, 0o600, snapshot+temporary, "state.bin")
	if err := sink.Close(); err != nil {
		t.Fatal(err)
	}
	wantMode(t, 0o700, snapshot, ".", "..", "../..")
	wantMode(t, 0o600, snapshot, "state.bin", "meta.json")
	wantMode(t, 0o755, dir, "lost+found")
}

func TestPrivate_LeavesTheUsersFilesAndTheirFolders(t *testing.T) {
	dir := t.TempDir()
	foreign := []string{"./", "notes.txt", "src/", "src/node.json", "audit/", "audit/report.pdf", "snapshots/", "snapshots/2030-01-02/", "snapshots/2030-01-02/a.jpg"}
	lay(t, dir, foreign...)
	lay(t, dir, "audit/audit.log", "consumers", "snapshots/1-2-3/")
	openUntilCleanup(t, dir)
	wantMode(t, 0o755, dir, foreign...)
	wantMode(t, 0o600, dir, "audit/audit.log", "consumers")
	wantMode(t, 0o700, dir, "snapshots/1-2-3")
}

func TestPrivate_FollowsNoLinkBelowTheDirectory(t *testing.T) {
	base := t.TempDir()
	lay(t, base, "data/", "logs/", "logs/audit.log", "file")
	for link, target := range map[string]string{"data/audit": "logs", "data/consumers": "file", "link": "data"} {
		if err := os.Symlink(filepath.Join(base, target), filepath.Join(base, link)); err != nil {
			t.Fatal(err)
		}
	}
	openUntilCleanup(t, filepath.Join(base, "link"))
	wantMode(t, 0o755, base, "logs", "logs/audit.log", "file")
	wantMode(t, 0o700, base, "data", "data/snapshots")
}

func TestPrivate_LeavesADirectoryThatIsMeantForAll(t *testing.T) {
	dir := t.TempDir()
	if err := os.Chmod(dir, fs.ModeSticky|0o777); err != nil {
		t.Fatal(err)
	}
	openUntilCleanup(t, dir)
	wantMode(t, 0o777, dir, ".")
	wantMode(t, 0o700, dir, "snapshots")
}
