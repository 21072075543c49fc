package nodes

import (
	"path/filepath"
	"syscall"
	"testing"
)

func TestSignal_StopReturnsOnceTheProcessHasStopped(t *testing.T) {
	p, err := spawn(filepath.Join(t.TempDir(), "log"), "sleep", "60")
	if err != nil {
		t.Fatal(err)
	}
	defer p.kill()
	for i := range 100 {
		if err := p.signal(syscall.SIGSTOP); err != nil || !p.stopped() {
			t.Fatalf("the process runs after stop %d: %v", i, err)
		}
		if err := p.signal(syscall.SIGCONT); err != nil || p.stopped() {
			t.Fatalf("the process is stopped after continuation %d: %v", i, err)
		}
	}
}
