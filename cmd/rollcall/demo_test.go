//go:build unix

package main

import (
	"bytes"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

// The commands are taken from what the demo prints.
func TestDemo_ItsCommandsDoWhatItSays(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	temporary, home, out, errs := t.TempDir(), t.TempDir(), new(lines), new(lines)
	p := &process{cmd: exec.Command(self, "demo", "--port", "0"), ended: make(chan struct{})}
	p.cmd.Env = []string{asProcess + "=1", "TMPDIR=" + temporary, "HOME=" + home, "ROLLCALL_DATA_DIR=" + home, "ROLLCALL_AUTH=true"}
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = home, out, errs
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { defer close(p.ended); _ = p.cmd.Wait() }()
	t.Cleanup(func() {
		if p.end(syscall.SIGKILL); t.Failed() {
			t.Log(out, errs)
		}
	})
	printed := func(text string, times int) {
		t.Helper()
		p.until(t, "printed "+text, func() bool { return strings.Count(out.String(), text) == times })
	}
	printed("Ctrl-C", 1)
	steps := regexp.MustCompile(`(?m)^ +(?:echo (\S+) \| )?rollcall (.* --addr 127\.0\.0\.1:\d+)$`).FindAllStringSubmatch(out.String(), -1)
	if len(steps) != 9 || !strings.Contains(out.String(), "simulated") {
		t.Fatalf("it offers %q", steps)
	}
	try := func(step int) (code int, text string) {
		var result bytes.Buffer
		root := cli.NewRoot(commands()...)
		root.SetIn(strings.NewReader(steps[step][1] + "\n"))
		return cli.Execute(t.Context(), root, strings.Fields(steps[step][2]), &result, &result), result.String()
	}
	must := func(step int, want string) {
		t.Helper()
		if code, text := try(step); code != 0 || !strings.Contains(text, want) || strings.Contains(text, "Warning") {
			t.Fatalf("%s: exit %d, want %q in: %s", steps[step][0], code, want, text)
		}
	}
	const crash, problems, rollback, timeline, drain, undrain, change, drainStock, subscribers = 0, 1, 2, 3, 4, 5, 6, 7, 8
	must(problems, "No problems")
	must(drainStock, "127.0.3.1")
	if _, text := try(subscribers); !regexp.MustCompile(`warehouse.*behind`).MatchString(text) {
		t.Fatalf("warehouse is not behind: %s", text)
	}
	must(crash, "Published")
	down := regexp.MustCompile(`down +public +payments +\S+ +orders +`)
	p.until(t, "showed that orders waits for payments", func() bool { code, text := try(problems); return code == 7 && down.MatchString(text) })
	must(rollback, "")
	printed("runs again", 2)
	p.until(t, "had no problem left", func() bool { code, _ := try(problems); return code == 0 })
	story := regexp.MustCompile(`(?s)outage +public +payments +down for \S+s: .*rolled back`)
	if _, text := try(timeline); !story.MatchString(text) || strings.Contains(text, "rollout") {
		t.Fatalf("want an outage and then its rollback: %s", text)
	}
	must(drain, "5 consumers")
	must(undrain, "Cleared the override")
	must(change, "2 listeners")
	printed(`has loaded gateway.properties: "greeting=Hello"`, 2)

	if code := p.end(syscall.SIGINT); code != 0 || errs.String() != "" {
		t.Errorf("exit %d, standard error: %s", code, errs)
	}
	wantEntries(t, temporary, 0)
	wantEntries(t, home, 0)
}
