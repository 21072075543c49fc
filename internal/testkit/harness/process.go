// Package harness is what the tests with real rollcall processes share: the processes, their disks and requests to
// them. The module test/compat links it beside Nacos' SDKs, so it must import nothing of the product.
package harness

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
)

// exitPatience is the time that a process has to end after SIGKILL.
const exitPatience = 20 * time.Second

// Process is a running program. It is reaped by a goroutine of its own, which ends with
// it.
type Process struct {
	cmd   *exec.Cmd
	ended chan struct{}
}

// Start starts a command whose output is appended to the file log. On Linux it ends with the calling process: a test
// that hits its timeout runs no clean-up, and its nodes would load the machine under the next run.
func Start(cmd *exec.Cmd, log string) (*Process, error) {
	out, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer out.Close() // the child has its own
	p := &Process{cmd: cmd, ended: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr = out, out
	p.cmd.SysProcAttr = endWithParent()
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		defer close(p.ended)
		_ = p.cmd.Wait() // how it ended is in its ProcessState
	}()
	return p, nil
}

// Running reports whether the process is there, stopped or not. It is false for nil.
func (p *Process) Running() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// PID is the id of the process.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Signal returns from SIGSTOP only once the process has stopped. The kernel hands the signal to one
// thread, and on a busy machine the others serve requests until that one gets a core.
func (p *Process) Signal(s syscall.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil || s != syscall.SIGSTOP {
		return err
	}
	for end := time.Now().Add(exitPatience); p.Running() && !p.stopped(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			return fmt.Errorf("process %d still runs %s after SIGSTOP", p.PID(), exitPatience)
		}
	}
	return nil
}

// stopped reports whether a thread has stopped and none runs; those in a system call stop when they
// return. It is true where /proc does not tell.
func (p *Process) stopped() bool {
	threads, err := procfs.AllThreads(p.PID())
	if err != nil {
		return true
	}
	var states string
	for _, thread := range threads {
		if stat, err := thread.Stat(); err == nil { // else it has ended
			states += stat.State
		}
	}
	return strings.ContainsAny(states, "Tt") && !strings.Contains(states, "R")
}

// Wait returns the exit code once the process has ended, -1 when a signal ended it.
func (p *Process) Wait(patience time.Duration) (int, error) {
	select {
	case <-p.ended:
		return p.cmd.ProcessState.ExitCode(), nil
	case <-time.After(patience):
		return 0, fmt.Errorf("process %d still runs after %s", p.PID(), patience)
	}
}

// Stop sends a signal and waits until the process is gone, if it runs at all. One that outlasts the
// patience is killed, which is an error.
func (p *Process) Stop(s syscall.Signal, patience time.Duration) error {
	if !p.Running() {
		return nil
	}
	if err := p.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	_, err := p.Wait(patience)
	if err != nil && s != syscall.SIGKILL {
		err = errors.Join(err, p.Kill())
	}
	return err
}

// Kill ends the process whatever it is doing, a stopped one too, and waits for that.
func (p *Process) Kill() error { return p.Stop(syscall.SIGKILL, exitPatience) }

// Tail is the last lines of a text, such as a log.
func Tail(text string, lines int) string {
	all := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
