package harness

import (
	"io"
	"os"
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

func TestStart_TheProcessEndsWithATestThatRunsNoCleanUp(t *testing.T) {
	const logVariable = "HARNESS_TEST_LOG"
	if log := os.Getenv(logVariable); log != "" {
		child := exec.Command("sleep", "60")
		child.ExtraFiles = []*os.File{os.NewFile(3, "pipe")}
		if _, err := Start(child, log); err != nil {
			t.Fatal(err)
		}
		return
	}
	// The pipe is open for as long as the child of the second test process lives.
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	parent := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
	parent.Env = append(os.Environ(), logVariable+"="+filepath.Join(t.TempDir(), "log"))
	parent.ExtraFiles = []*os.File{w}
	out, err := parent.CombinedOutput()
	w.Close()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err := r.SetReadDeadline(time.Now().Add(exitPatience)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(r); err != nil {
		t.Errorf("the process outlives its parent: %v", err)
	}
}
