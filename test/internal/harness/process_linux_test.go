package harness

import (
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

func TestSignal_StopReturnsOnceTheProcessHasStopped(t *testing.T) {
	p, err := Start(exec.Command("sleep", "60"), filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer p.Kill()
	for i := range 100 {
		if err := p.Signal(syscall.SIGSTOP); err != nil || !p.stopped() {
			t.Fatalf("the process runs after stop %d: %v", i, err)
		}
		if err := p.Signal(syscall.SIGCONT); err != nil || p.stopped() {
			t.Fatalf("the process is stopped after continuation %d: %v", i, err)
		}
	}
}

func TestStop_KillsWhatOutlastsThePatience(t *testing.T) {
	p, err := Start(exec.Command("sleep", "60"), filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Stop(syscall.SIGCONT, time.Millisecond); err == nil || p.Running() {
		t.Errorf("running: %t, error: %v", p.Running(), err)
	}
}
