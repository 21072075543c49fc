package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

// openTerminal returns both sides of a new pseudo-terminal. The end of the test closes what is still open.
func openTerminal(t *testing.T) (screen, terminal *os.File) {
	t.Helper()
	open := func(path string) *os.File {
		f, err := os.OpenFile(path, os.O_RDWR|unix.O_NOCTTY, 0)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		return f
	}
	screen = open("/dev/ptmx")
	if err := unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	return screen, open(fmt.Sprint("/dev/pts/", number))
}

// onTerminal returns what serve has written to a terminal from its start until it is ready and has been stopped.
func onTerminal(t *testing.T, address string, args ...string) string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	screen, terminal := openTerminal(t)
	self, err := os.Executable()
	must(err)
	args = append([]string{"serve", "--data-dir", t.TempDir(), "--http-addr", address, "--grpc-addr", "127.0.0.1:0", "--push-addr", "127.0.0.1:0"}, args...)
	p, shown, read := &process{cmd: exec.Command(self, args...), ended: make(chan struct{})}, new(lines), make(chan struct{})
	p.cmd.Env, p.cmd.Stdout, p.cmd.Stderr = []string{asProcess + "=1"}, terminal, terminal
	must(p.cmd.Start())
	must(terminal.Close())
	go func() { defer close(p.ended); _ = p.cmd.Wait() }()
	go func() { defer close(read); _, _ = io.Copy(shown, screen) }()
	defer p.end(syscall.SIGKILL)
	p.until(t, "said that it is ready", func() bool { return strings.Contains(shown.String(), "node is ready") })
	p.end(syscall.SIGINT)
	<-read
	return shown.String()
}

func TestServe_OnATerminalSaysWhereItIsAndWhatToDoNext(t *testing.T) {
	t.Parallel()
	address := freeport.FreeAddress(t)
	text := onTerminal(t, address)
	if strings.Count(text, "\n") > 10 || strings.Contains(text, "[WARN]") || strings.Contains(text, "[INFO]") ||
		!strings.Contains(text, "http://"+address+"/ui/") || !strings.Contains(text, "rollcall register orders 127.0.0.1:8080 --keep --addr "+address) {
		t.Errorf("it shows:\n%s", text)
	}
}

func TestServe_OnATerminalKeepsTheLogThatWasAskedFor(t *testing.T) {
	t.Parallel()
	if text := onTerminal(t, freeport.FreeAddress(t), "--log-level", "info"); !strings.Contains(text, "entering leader state") ||
		!strings.Contains(text, "node is ready: console=") {
		t.Errorf("it shows:\n%s", text)
	}
}
