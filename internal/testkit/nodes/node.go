package nodes

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/retry"
)

// Node is one node of a Cluster, running or not. Start, Signal, Kill and Exit are for
// the test's goroutine; requests may come from any.
type Node struct {
	c      *Cluster
	number int // for the site
	// ID is the node's id, n1 and so on, HTTP and Peer are its addresses, the same across
	// restarts, and Dir is its data directory.
	ID   string
	HTTP string
	Peer string
	Dir  string
	// GRPC is the gRPC address; empty means any port, another one at each start.
	GRPC string
	// Command, if set, is another binary and its own flags, for the next Start.
	Command []string
	// Env has variables for the next Start, as NAME=VALUE.
	Env []string
	// Expect and Join, if set, replace all nodes as --bootstrap-expect and --join.
	Expect int
	Join   string

	mounted bool // see MountDisk
	process *harness.Process
	retries *retry.Policy
}

// Start runs the node on its own directory.
func (n *Node) Start() {
	n.c.t.Helper()
	command := n.Command
	if command == nil {
		command = []string{n.c.binary, "--grpc-addr", cmp.Or(n.GRPC, "127.0.0.1:0")}
	}
	program, args := n.c.site.Command(n.number, command[0], slices.Insert(n.args(), 1, command[1:]...))
	cmd := cleanCommand(program, args)
	cmd.Env = append(cmd.Env, n.Env...)
	p, err := harness.Start(cmd, n.logFile())
	if err != nil {
		n.c.t.Fatalf("start %s: %v", n.ID, err)
	}
	n.process = p
	n.c.NoteFault()
}

// cleanCommand has the test's environment without settings for rollcall.
func cleanCommand(program string, args []string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "ROLLCALL_") })
	return cmd
}

func (n *Node) args() []string {
	args := []string{"serve", "--node-id", n.ID, "--data-dir", n.Dir, "--http-addr", n.HTTP, "--peer-addr", n.Peer}
	if len(n.c.nodes) > 1 {
		args = append(args, "--advertise", n.Peer, "--bootstrap-expect", strconv.Itoa(cmp.Or(n.Expect, len(n.c.nodes))),
			"--join", cmp.Or(n.Join, n.c.Peers()), "--cluster-secret-file", n.c.SecretFile())
	}
	return append(args, n.c.args...)
}

// Running tells whether the process is there, stopped or not.
func (n *Node) Running() bool { return n.process.Running() }

// Signal sends a signal. It waits for its effect only if it is SIGSTOP.
func (n *Node) Signal(s syscall.Signal) {
	n.c.t.Helper()
	n.c.NoteFault()
	if err := n.process.Signal(s); err != nil {
		n.c.t.Fatalf("signal %v to %s: %v", s, n.ID, err)
	}
}

// SignalIfRunning is Signal for a node that may have ended.
func (n *Node) SignalIfRunning(s syscall.Signal) {
	n.c.t.Helper()
	if !n.Running() {
		return
	}
	n.c.NoteFault()
	if err := n.process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		n.c.t.Fatalf("signal %v to %s: %v", s, n.ID, err)
	}
}

// Kill ends the node with SIGKILL and waits until it is gone.
func (n *Node) Kill() {
	n.c.t.Helper()
	if n.process == nil {
		return
	}
	n.c.NoteFault()
	if err := n.process.Kill(); err != nil {
		n.c.t.Fatalf("kill %s: %v", n.ID, err)
	}
}

// Exit waits until the process has ended by itself and returns its exit code.
func (n *Node) Exit(patience time.Duration) int {
	n.c.t.Helper()
	code, err := n.process.Wait(patience)
	if err != nil {
		n.c.t.Fatalf("%s: %v", n.ID, err)
	}
	return code
}

// RSS is the memory that the node's process has in use, in bytes.
func (n *Node) RSS() (int, error) {
	stat, err := n.stat()
	return stat.ResidentMemory(), err
}

// Wipe removes the data of a node that does not run.
func (n *Node) Wipe() {
	n.c.t.Helper()
	// A mount point is emptied, but cannot be removed.
	if err := os.RemoveAll(n.Dir); err != nil && !(n.mounted && errors.Is(err, syscall.EBUSY)) {
		n.c.t.Fatal(err)
	}
}

func (n *Node) logFile() string { return n.Dir + ".log" }

// Log is all that the node printed so far, over all its runs.
func (n *Node) Log() string {
	text, err := os.ReadFile(n.logFile())
	if err != nil {
		return err.Error()
	}
	return string(text)
}
