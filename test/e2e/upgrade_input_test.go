//go:build upgrade

package e2e

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// Each restart must rejoin members of both versions; they must read the same secret.
func TestUpgrade_SecretWithAByteOrderMark(t *testing.T) {
	t.Parallel()
	c, old := nodes.New(t, binary, 3), previousCommand(t)
	if err := os.WriteFile(c.SecretFile(), []byte("\ufeffa secret for tests only\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes() {
		n.Command = old
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	for _, n := range rollOrder(c) {
		restartAs(t, n, nil)
		c.WaitReady(c.Nodes()...)
	}
}

// workplace runs commands of either version in one directory, against one node.
type workplace struct {
	t         *testing.T
	dir, addr string
}

func (w workplace) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = w.dir, []string{"HOME=" + filepath.Join(w.dir, "home"), "ROLLCALL_ADDR=" + w.addr}
	return cmd
}

func (w workplace) run(program, stdin string, args ...string) (code int, stdout string) {
	cmd := w.command(program, args...)
	cmd.Stdin = strings.NewReader(stdin)
	out, _ := cmd.Output() // the exit code tells
	return cmd.ProcessState.ExitCode(), string(out)
}

// must runs a command line without quotes, and ends the test unless it succeeds.
func (w workplace) must(program, stdin, line string) (stdout string) {
	w.t.Helper()
	var stderr bytes.Buffer
	cmd := w.command(program, strings.Fields(line)...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		w.t.Fatalf("%s %s: %v\n%s%s", program, line, err, out, &stderr)
	}
	return string(out)
}

func (w workplace) serve(program string) (stop func()) {
	var log bytes.Buffer
	cmd := w.command(program, "serve", "--config", "rc.yaml", "--http-addr", w.addr, "--grpc-addr=off", "--push-addr=127.0.0.1:0")
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		w.t.Fatal(err)
	}
	stop = func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // both fail when it has been stopped already
		_ = cmd.Wait()
	}
	w.t.Cleanup(func() {
		if stop(); w.t.Failed() {
			w.t.Log(log.String())
		}
	})
	wait.Until(w.t, program+" ready", func() bool { code, _ := w.run(program, "", "health"); return code == 0 })
	return stop
}

// wellRead holds forms that YAML parsers disagree on.
const wellRead = `%YAML 1.2
---
apiVersion: rollcall/v1
namespaces:
- {ID: prod, name: "生产 \ud83d\ude00 a\/b", description: it's}
services:
- service: web
  protectThreshold: .5
  clusters: [{name: c, checker: {type: HTTP, path: /health?full=1, port: 0x50}}]
- {service: db, clusters: [{name: DEFAULT, checker: {type: NONE}}]}
instances:
- &db {service: db, ip: ::1, port: 8_080, weight: 2.50, metadata: {zone: eu, since: 2030-01-02, git: 12e4, a: no, b: "-", c: }}
- <<: *db
  ip: 2001:db8::1
  app: >-
    two
    lines
- {service: db, ip: "2001:db8::", port: 80.0, enabled: False}
overrides:
- {service: db, ip: ::1, port: 8080, weight: 0, until: 2200-01-01T02:00:00.5+02:00}
`

func TestUpgrade_InputKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	for name, settings := range map[string]string{
		"numbers":        "node-id: 10\ndata-dir: '2026.10'\n",
		"tilde":          "data-dir: ~/rc\n",
		"empty document": "---\n# note\n---\nnode-id: n1\ndata-dir: data\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := workplace{t: t, dir: t.TempDir(), addr: nodes.New(t, binary, 0).FreeAddress()}
			if err := os.WriteFile(filepath.Join(w.dir, "rc.yaml"), []byte(settings), 0o600); err != nil {
				t.Fatal(err)
			}
			stop := w.serve(*previous)
			code, plan := w.run(*previous, wellRead, "diff", "-f", "-", "-o", "yaml")
			if newCode, newPlan := w.run(binary, wellRead, "diff", "-f", "-", "-o", "yaml"); code != 7 || newCode != 7 || newPlan != plan {
				t.Errorf("earlier: exit %d\n%s\nnow: exit %d\n%s", code, plan, newCode, newPlan)
			}
			w.run(*previous, wellRead, "apply", "-f", "-")
			_, export := w.run(*previous, "", "export")
			if code, out := w.run(binary, "", "serve", "--check", "--config", "rc.yaml"); code != 0 {
				t.Errorf("--check beside the node: exit %d\n%s", code, out)
			}
			stop()
			w.serve(binary)
			if _, now := w.run(binary, "", "export"); withoutAdditions(now) != withoutAdditions(export) || !strings.Contains(now, "2001:db8::1") {
				t.Errorf("export before the upgrade:\n%s\nafter:\n%s", export, now)
			}
		})
	}
}

// withoutAdditions removes the admin that an upgrade makes.
func withoutAdditions(export string) string {
	return strings.ReplaceAll(export, "users:\n  - name: admin\n", "users: []\n")
}
