package main

import (
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

// session is a node that leads a session of its own, as under a service manager or a terminal emulator.
type session struct {
	*process
	dir string
	log *lines
}

// newSession prepares a node that a launcher such as nohup runs. env is the launcher that changes nothing.
func newSession(t *testing.T, launcher []string, flags ...string) *session {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	s := &session{dir: t.TempDir(), log: new(lines)}
	s.process = &process{http: freeport.FreeAddress(t), ended: make(chan struct{})}
	s.cmd = exec.Command(launcher[0], launcher[1:]...)
	s.cmd.Args = append(s.cmd.Args, self, "serve", "--data-dir", s.dir, "--http-addr", s.http, "--grpc-addr", "127.0.0.1:0", "--push-addr", "127.0.0.1:0")
	s.cmd.Args = append(s.cmd.Args, flags...)
	s.cmd.Env = append(os.Environ(), asProcess+"=1")
	s.cmd.Stdout = s.log
	s.cmd.Stderr = s.log
	s.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return s
}

// plainly launches a node with SIGHUP at its default, also if the tests run under nohup.
var plainly = []string{"env", "--default-signal=HUP"}

// control gives the session a controlling terminal, and returns the side whose closing hangs up.
func (s *session) control(t *testing.T) (screen *os.File) {
	t.Helper()
	screen, terminal := openTerminal(t)
	s.cmd.ExtraFiles = []*os.File{terminal}
	s.cmd.SysProcAttr.Setctty = true
	s.cmd.SysProcAttr.Ctty = 3
	return screen
}

func (s *session) start(t *testing.T) {
	t.Helper()
	if err := s.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(s.ended)
		_ = s.cmd.Wait() // how it ended is in its ProcessState
	}()
	t.Cleanup(func() { s.end(syscall.SIGKILL) })
}

func (s *session) awaitReady(t *testing.T) {
	t.Helper()
	s.until(t, "is ready", func() bool {
		status, _ := s.ask(http.MethodGet, "/readyz")
		return status == http.StatusOK
	})
}

func (s *session) hangUp(t *testing.T) {
	t.Helper()
	if err := s.cmd.Process.Signal(syscall.SIGHUP); err != nil && !errors.Is(err, os.ErrProcessDone) {
		t.Fatal(err)
	}
}

// wantSurvivor expects a node that has had a SIGHUP to say so and to serve.
func (s *session) wantSurvivor(t *testing.T) {
	t.Helper()
	s.until(t, "logged the signal", func() bool { return strings.Contains(s.log.String(), "ignoring SIGHUP") })
	s.awaitReady(t)
	if status, text := s.ask(http.MethodPost, "/nacos/v1/ns/instance?serviceName=a&ip=127.0.0.2&port=80"); status != http.StatusOK {
		t.Errorf("a write afterwards: %d %s", status, text)
	}
}

// wantOrderlyStop waits for the end of the node, and calls meanwhile every millisecond.
func (s *session) wantOrderlyStop(t *testing.T, meanwhile func()) {
	t.Helper()
	deadline := time.After(2 * stopTimeout)
	for running := true; running; {
		select {
		case <-s.ended:
			running = false
		case <-deadline:
			t.Fatal("the node goes on")
		case <-time.After(time.Millisecond):
			meanwhile()
		}
	}
	if !s.cmd.ProcessState.Success() {
		t.Errorf("the node ended with %v", s.cmd.ProcessState)
	}
	if _, err := os.Stat(filepath.Join(s.dir, "consumers")); err != nil {
		t.Errorf("the node did not save its consumers: %v", err)
	}
}

func TestServe_SurvivesSIGHUPWithoutATerminal(t *testing.T) {
	t.Parallel()
	s := newSession(t, plainly)
	s.start(t)
	s.awaitReady(t)
	s.hangUp(t)
	s.wantSurvivor(t)
}

func TestServe_SurvivesSIGHUPWhileItReadsItsSettings(t *testing.T) {
	t.Parallel()
	settings := filepath.Join(t.TempDir(), "settings.yaml")
	if err := syscall.Mkfifo(settings, 0o600); err != nil {
		t.Fatal(err)
	}
	s := newSession(t, plainly, "--config", settings)
	s.start(t)
	var pipe *os.File
	s.until(t, "opened its settings", func() bool {
		pipe, _ = os.OpenFile(settings, os.O_WRONLY|syscall.O_NONBLOCK, 0) // fails without a reader
		return pipe != nil
	})
	s.hangUp(t)
	_, err := io.WriteString(pipe, "node-id: n1\n")
	if err := errors.Join(err, pipe.Close()); err != nil {
		t.Fatal(err)
	}
	s.wantSurvivor(t)
}

func TestServe_SurvivesItsTerminalUnderNohup(t *testing.T) {
	t.Parallel()
	s := newSession(t, []string{"nohup"})
	screen := s.control(t)
	s.start(t)
	s.awaitReady(t)
	if err := screen.Close(); err != nil {
		t.Fatal(err)
	}
	s.wantSurvivor(t)
}

func TestServe_StopsInOrderWhenItsTerminalCloses(t *testing.T) {
	t.Parallel()
	s := newSession(t, plainly)
	screen := s.control(t)
	s.cmd.Stdout = s.cmd.ExtraFiles[0]
	s.cmd.Stderr = s.cmd.ExtraFiles[0]
	s.start(t)
	s.awaitReady(t)
	if err := screen.Close(); err != nil {
		t.Fatal(err)
	}
	s.wantOrderlyStop(t, func() { s.hangUp(t) }) // a shell passes on a SIGHUP of its own
}

func TestServe_StopsWithItsTerminalAlsoIfItLogsElsewhere(t *testing.T) {
	t.Parallel()
	s := newSession(t, plainly)
	screen := s.control(t)
	s.start(t)
	s.awaitReady(t)
	if err := screen.Close(); err != nil {
		t.Fatal(err)
	}
	s.wantOrderlyStop(t, func() {})
	if !strings.Contains(s.log.String(), "stopping on SIGHUP") {
		t.Errorf("the log lacks the cause:\n%s", s.log)
	}
}
