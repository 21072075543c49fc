package nodes

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// SlowDisk is a Site on this host whose nodes run under strace, which delays each of their disk syncs.
type SlowDisk struct {
	onLoopback
	delay time.Duration
	dir   string
}

// NewSlowDisk fails the test without strace. A delay of 0 leaves only the cost of tracing.
func NewSlowDisk(t testing.TB, delay time.Duration) *SlowDisk {
	t.Helper()
	if _, err := exec.LookPath("strace"); err != nil {
		t.Fatalf("a slow disk needs strace: %v", err)
	}
	return &SlowDisk{onLoopback: onLoopback{t}, delay: delay, dir: t.TempDir()}
}

// Command is Site.Command. With -D the process that starts is the node, so signals reach it, and strace ends with it.
func (s *SlowDisk) Command(node int, program string, args []string) (string, []string) {
	options := []string{"-D", "-f", "-qq", "--seccomp-bpf", "-o", s.trace(node), "-e", "signal=none", "-e", "trace=fsync,fdatasync"}
	if s.delay > 0 {
		options = append(options, "-e", fmt.Sprint("inject=fsync,fdatasync:delay_exit=", s.delay.Microseconds()))
	}
	return "strace", slices.Concat(options, []string{program}, args)
}

// Syncs counts the syncs that a node has completed since its last start, and those of them that strace has delayed.
func (s *SlowDisk) Syncs(node int) (all, delayed int) {
	s.t.Helper()
	text, err := os.ReadFile(s.trace(node))
	if err != nil {
		s.t.Fatal(err)
	}
	text = text[:bytes.LastIndexByte(text, '\n')+1]
	return bytes.Count(text, []byte(" = ")), bytes.Count(text, []byte("(DELAYED)"))
}

func (s *SlowDisk) trace(node int) string { return filepath.Join(s.dir, fmt.Sprint("syncs-", node)) }
