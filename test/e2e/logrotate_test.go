package e2e

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/need"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

const logrotate = "/usr/sbin/logrotate"

// The section "Rotating the audit log" of docs/operations.md, with the SIGHUP that operators add by habit.
func TestLogrotate_LosesNoAuditRecordUnderLoad(t *testing.T) {
	if _, err := os.Stat(logrotate); err != nil {
		need.Skipf(t, "no logrotate: %v", err)
	}
	rotations := 10
	if long() {
		rotations = 500
	}
	dir := filepath.Join(t.TempDir(), "log")
	c := nodes.New(t, binary, 1, "--audit-log", filepath.Join(dir, "audit.log"))
	node := c.Nodes()[0]
	node.Command = []string{withoutTerminal(t), "--grpc-addr", "127.0.0.1:0"}
	node.Start()
	c.WaitReady(node)
	stanza := printedStanza(t, dir, rotations)

	var published atomic.Int64
	stop := publishSteadily(t, node, &published)
	defer stop()
	for range rotations {
		target := published.Load() + 20
		c.Until("more writes", func() bool { return published.Load() >= target })
		if out, err := exec.Command(logrotate, "--force", "--state", stanza+".state", stanza).CombinedOutput(); err != nil || len(out) > 0 {
			t.Fatalf("logrotate: %v\n%s", err, out)
		}
		node.Signal(syscall.SIGHUP)
	}
	stop()

	files, lines, distinct := countPublishes(t, dir)
	t.Logf("%d rotations, %d writes, %d of them recorded, %d twice", rotations, published.Load(), distinct, lines-distinct)
	if int64(distinct) != published.Load() {
		t.Errorf("%d of %d writes have a record", distinct, published.Load())
	}
	if files != rotations+1 {
		t.Errorf("%d files after %d rotations", files, rotations)
	}
}

// withoutTerminal returns a script that runs rollcall as a service manager does, wherever the test was started.
func withoutTerminal(t *testing.T) string {
	script := filepath.Join(t.TempDir(), "rollcall")
	if err := os.WriteFile(script, fmt.Appendf(nil, "#!/bin/sh\nexec setsid '%s' \"$@\"\n", binary), 0o700); err != nil {
		t.Fatal(err)
	}
	return script
}

// printedStanza writes the manual's settings for another directory and number of files, and returns their path.
func printedStanza(t *testing.T, dir string, keep int) string {
	page, err := os.ReadFile("../../docs/operations.md")
	if err != nil {
		t.Fatal(err)
	}
	stanza := regexp.MustCompile(`(?ms)^/var/log/rollcall/.*?^}\n`).FindString(string(page))
	stanza = strings.NewReplacer("/var/log/rollcall", dir, "rotate 30", fmt.Sprint("rotate ", keep)).Replace(stanza)
	path := filepath.Join(t.TempDir(), "logrotate.conf")
	if err := os.WriteFile(path, []byte(stanza), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// publishSteadily publishes distinct configurations over four connections, and counts them, until stop is called.
func publishSteadily(t *testing.T, node *nodes.Node, published *atomic.Int64) (stop func()) {
	var stopped atomic.Bool
	var writers sync.WaitGroup
	for writer := range 4 {
		writers.Go(func() {
			for i := 0; !stopped.Load(); i++ {
				form := url.Values{"dataId": {fmt.Sprint(writer, "-", i)}, "group": {"g"}, "content": {"x"}}
				answer, err := node.Send(t.Context(), http.MethodPost, "/nacos/v1/cs/configs", form)
				if err != nil || answer.Status != http.StatusOK {
					t.Errorf("a publish: %+v, %v", answer, err)
					return
				}
				published.Add(1)
			}
		})
	}
	return func() {
		stopped.Store(true)
		writers.Wait()
	}
}

// countPublishes counts logrotate's files in a directory, the records in all its files, and their distinct targets.
func countPublishes(t *testing.T, dir string) (files, lines, distinct int) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	targets := map[string]bool{}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), "audit.log") {
			files++
		}
		for line := range strings.Lines(readUnzipped(t, filepath.Join(dir, entry.Name()))) {
			var r apiv1.AuditRecord
			if err := json.Unmarshal([]byte(line), &r); err != nil {
				t.Fatalf("%s has %q: %v", entry.Name(), line, err)
			}
			lines++
			targets[r.Target] = true
		}
	}
	return files, lines, len(targets)
}

func readUnzipped(t *testing.T, path string) string {
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var from io.Reader = f
	if filepath.Ext(path) == ".gz" {
		if from, err = gzip.NewReader(f); err != nil {
			t.Fatal(err)
		}
	}
	text, err := io.ReadAll(from)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
