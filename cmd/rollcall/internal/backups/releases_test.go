package backups

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/tarzst"
)

// test/integration/releases compares the restored contents. The command also reads the file itself, to list the changes.
func TestRestore_TakesTheBackupOfEachRelease(t *testing.T) {
	archives, err := filepath.Glob("../../../../test/integration/releases/testdata/*.tar.zst")
	if err != nil || len(archives) == 0 {
		t.Fatalf("no recorded release: %v", err)
	}
	for _, archive := range archives {
		version := strings.TrimSuffix(filepath.Base(archive), ".tar.zst")
		if version == "0.1.0" { // it had no backups
			continue
		}
		t.Run(version, func(t *testing.T) {
			file := unpackBackup(t, archive)
			memnet.Test(t, func(t *testing.T) {
				s := newSite(t, nil)
				restore := s.Exec("backup restore --yes --undo-file $DIR/undo " + file)
				said := restore.Stdout + restore.Stderr
				if restore.Code != 0 || !strings.Contains(said, "snapshot") {
					t.Fatalf("want exit code 0 and changes in the namespace snapshot, got %d:\n%s", restore.Code, said)
				}
				s.Must("backup verify --live " + file)
			})
		})
	}
}

// unpackBackup returns the path of the backup that a single node of the release has saved.
func unpackBackup(t *testing.T, archive string) string {
	files, err := tarzst.Unpack(archive)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "backup")
	data, err := fs.ReadFile(files, "one/backup")
	err = errors.Join(err, os.WriteFile(file, data, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	return file
}
