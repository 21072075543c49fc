//go:build unix

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestServe_SaysReadyInTheLogsFormatAndPrintsOnlyTheFirstPassword(t *testing.T) {
	for _, name := range strayEnv(newServe().Flags(), os.Environ()) { // those of CI, each of which is a line of text
		t.Setenv(name, "")
		os.Unsetenv(name)
	}
	dir := t.TempDir()
	read := func(name string) string { text, _ := os.ReadFile(filepath.Join(dir, name)); return string(text) }
	p := startProcess(t, "export ROLLCALL_LOG_FORMAT=json ROLLCALL_LOG_LEVEL=error; cd '"+dir+"'; exec >out 2>err; ", nil)
	p.until(t, "said that it is ready", func() bool { return strings.Contains(read("err"), `"console":"http://`+p.http+`/ui/"`) })
	for line := range strings.Lines(read("err")) {
		if !json.Valid([]byte(line)) {
			t.Errorf("not JSON: %q", line)
		}
	}
	p.until(t, "printed the first password", func() bool { return strings.HasSuffix(read("out"), "\n") })
	if out := read("out"); !strings.HasPrefix(out, "rollcall made the account admin.") || strings.Count(out, "\n") != 1 {
		t.Errorf("standard output: %q", out)
	}
}
