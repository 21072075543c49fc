//go:build unix

package audit

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// wantActions expects a file to consist of records with these actions.
func wantActions(t *testing.T, path string, want ...string) {
	t.Helper()
	text, err := os.ReadFile(path)
	succeed(t, err)
	var got []string
	for line := range strings.Lines(string(text)) {
		var r apiv1.AuditRecord
		succeed(t, json.Unmarshal([]byte(line), &r))
		got = append(got, r.Action)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s has %q, want %q", filepath.Base(path), got, want)
	}
}

// create makes a file as logrotate does, which finds fault with one that exists.
func create(path string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return f.Close()
}

func TestLog_FollowsItsPath(t *testing.T) {
	changes := map[string]func(path string) error{
		"moved":             func(path string) error { return os.Rename(path, path+".1") },
		"deleted":           os.Remove,
		"replaced":          func(path string) error { return errors.Join(os.Rename(path, path+".1"), create(path)) },
		"truncated":         func(path string) error { return os.Truncate(path, 0) },
		"directory deleted": func(path string) error { return os.RemoveAll(filepath.Dir(path)) },
	}
	for name, change := range changes {
		for file, action := range map[string]string{"audit.log": "switch.set", "audit.access.log": ActionLogin} {
			t.Run(name+"/"+file, func(t *testing.T) {
				dir := filepath.Join(t.TempDir(), "audit")
				path := filepath.Join(dir, file)
				l := open(t, filepath.Join(dir, "audit.log"), io.Discard)
				l.write(apiv1.AuditRecord{Action: action + ".before"})
				succeed(t, change(path))
				l.write(apiv1.AuditRecord{Action: action})
				wantActions(t, path, action)
				if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 {
					t.Errorf("the new file: %v, %v", info, err)
				}
			})
		}
	}
}

func TestLog_CountsTheSizeOfAReplacement(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.log")
	l := open(t, path, io.Discard)
	large := strings.Repeat("x", 600_000)
	l.write(apiv1.AuditRecord{Action: "first", New: large})
	succeed(t, os.Rename(path, path+".1"), create(path))
	l.write(apiv1.AuditRecord{Action: "second", New: large})
	if rotated, err := rotatedFiles(path); err != nil || len(rotated) > 0 {
		t.Errorf("an empty file was rotated: %v, %v", rotated, err)
	}
	succeed(t, os.Rename(path+".1", path))
	l.write(apiv1.AuditRecord{Action: "third", New: large})
	wantActions(t, path, "third")
}

func TestLog_LetsLogrotateCreateTheNewFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.log")
	synctest.Test(t, func(t *testing.T) {
		l := open(t, path, io.Discard)
		l.write(apiv1.AuditRecord{Action: "before"})
		succeed(t, os.Rename(path, path+".1"))
		created := make(chan error)
		time.AfterFunc(20*time.Millisecond, func() { created <- create(path) })
		l.write(apiv1.AuditRecord{Action: "between"})
		succeed(t, <-created)
		wantActions(t, path+".1", "before")
		wantActions(t, path, "between")
	})
}

func TestLogFile_RepeatsARecordWhoseFileWentAwayUnderIt(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.log")
	f := &logFile{Options: Options{Path: path, MaxMiB: 1}, stat: os.Stat}
	_, err := io.WriteString(f, `{"action":"before"}`+"\n")
	succeed(t, err)
	f.stat = func(string) (fs.FileInfo, error) { // a whole rotation passes between the look at the path and the write
		f.stat = os.Stat
		info, err := os.Stat(path)
		succeed(t, os.Remove(path), create(path))
		return info, err
	}
	_, err = io.WriteString(f, `{"action":"overtaken"}`+"\n")
	succeed(t, err, f.Close())
	wantActions(t, path, "overtaken")
}

func TestLog_ReportsAFailedReopenAndTriesAgain(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "audit")
	path := filepath.Join(dir, "audit.log")
	var logged strings.Builder
	l := open(t, path, &logged)
	l.write(apiv1.AuditRecord{Action: "before"})
	succeed(t, os.RemoveAll(dir), create(dir))
	l.write(apiv1.AuditRecord{Action: "homeless"})
	if text := logged.String(); !strings.Contains(text, "[ERROR]") || !strings.Contains(text, "homeless") {
		t.Errorf("logged %q", text)
	}
	succeed(t, os.Remove(dir))
	l.write(apiv1.AuditRecord{Action: "after"})
	wantActions(t, path, "after")
}

func TestLog_PrunesAtItsFirstRecord(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "audit.log")
	old := []string{filepath.Join(dir, "audit-2026-01-01T00-00-00.000-size.log"), filepath.Join(dir, "audit-2026-01-02T00-00-00.000-size.log")}
	succeed(t, create(path), create(old[0]), create(old[1]))
	f := &logFile{Options: Options{Path: path, MaxMiB: 1, Keep: 1}, stat: os.Stat}
	_, err := io.WriteString(f, "{}\n")
	succeed(t, err, f.Close())
	if kept, err := rotatedFiles(path); err != nil || len(kept) != 1 || kept[0] != old[1] {
		t.Errorf("it keeps %v, %v", kept, err)
	}
}

func TestLog_MovesNoDirectoryAside(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.log")
	var logged strings.Builder
	l := open(t, path, &logged)
	l.write(apiv1.AuditRecord{Action: "before"})
	succeed(t, os.Remove(path), os.Mkdir(path, 0o700))
	l.write(apiv1.AuditRecord{Action: "homeless"})
	if info, err := os.Stat(path); err != nil || !info.IsDir() || !strings.Contains(logged.String(), "homeless") {
		t.Errorf("%v, %v; logged %q", info, err, logged.String())
	}
}

func TestRotatedFiles_OfAPathWithoutAnExtensionAreNotThoseOfTheAccessLog(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit")
	const rotated = "-2026-01-01T00-00-00.000-size"
	succeed(t, create(path+rotated), create(path+rotated+".access"))
	for log, want := range map[string]string{path: path + rotated, accessPath(path): path + rotated + ".access"} {
		if got, err := rotatedFiles(log); err != nil || len(got) != 1 || got[0] != want {
			t.Errorf("%s: %v, %v", log, got, err)
		}
	}
}

func TestRotate_KeepsTheRotatedFilesOfTheAccessLog(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit")
	older := path + "-2020-01-01T00-00-00.000-size"
	succeed(t, create(path), create(older), create(older+".access"))
	file := logFile{Options: Options{Path: path, Keep: 1}, stat: os.Stat}
	succeed(t, file.rotate(), file.Close())
	if _, err := os.Stat(older + ".access"); err != nil {
		t.Error(err)
	}
	if kept, err := rotatedFiles(path); err != nil || len(kept) != 1 || kept[0] == older {
		t.Errorf("kept %v, %v; want only the file that was just rotated", kept, err)
	}
}

func TestRotate_AlsoPrunesFilesThatWereCompressed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.log")
	older := filepath.Join(filepath.Dir(path), "audit-2020-01-01T00-00-00.000-size.log")
	succeed(t, create(path), create(older+".gz"), create(older+".zst"), create(path+".1.gz"))
	if searched, err := rotatedFiles(path); err != nil || len(searched) != 0 {
		t.Errorf("a search would read %v, %v", searched, err)
	}
	file := logFile{Options: Options{Path: path, Keep: 1}, stat: os.Stat}
	succeed(t, file.rotate(), file.Close())
	if left, err := filepath.Glob(older + "*"); err != nil || len(left) != 0 {
		t.Errorf("left %v, %v", left, err)
	}
	if _, err := os.Stat(path + ".1.gz"); err != nil {
		t.Errorf("logrotate's file: %v", err)
	}
}
