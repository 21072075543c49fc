package cluster

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Start runs a node that does not run; Ready waits for it.
func (c *Cluster) Start(n *Node) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.cmd != nil {
		return nil
	}
	logFile, err := os.OpenFile(n.dir+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer logFile.Close()
	cmd := exec.Command(n.Binary, c.ServeArgs(n)...)
	cmd.Stdout, cmd.Stderr = logFile, logFile
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	n.cmd, n.ended = cmd, ended
	go func() { // ends with the process, which stop and close wait for
		_ = cmd.Wait()
		close(ended)
	}()
	return nil
}

// ServeArgs is the command line that Start gives a node.
func (c *Cluster) ServeArgs(n *Node) []string {
	var peers []string
	for _, other := range c.Nodes {
		peers = append(peers, other.advertise)
	}
	args := []string{"serve", "--node-id", n.ID, "--data-dir", n.dir, "--http-addr", n.HTTP, "--peer-addr", n.peer,
		"--advertise", n.advertise, "--cluster-secret-file", n.Secret}
	if n.joins {
		peers = append(peers, n.advertise)
	} else {
		args = append(args, "--bootstrap-expect", fmt.Sprint(nodeCount))
	}
	if n.DNS != "" {
		args = append(args, "--dns-addr", n.DNS)
	}
	return slices.Concat(args, []string{"--join", strings.Join(peers, ",")}, c.Flags, n.Flags)
}

// Wipe deletes the data of a node that does not run.
func (n *Node) Wipe() error { return os.RemoveAll(n.dir) }

// Ready waits until a node answers its readiness probe.
func (c *Cluster) Ready(n *Node) error {
	return Poll(readyWithin, n.ID+" is not ready", func() bool {
		ready, _ := n.Readiness()
		return ready
	})
}

// StartAll runs all nodes and waits until they are ready.
func (c *Cluster) StartAll() error {
	for _, n := range c.Nodes {
		if err := c.Start(n); err != nil {
			return err
		}
	}
	for _, n := range c.Nodes {
		if err := c.Ready(n); err != nil {
			return err
		}
	}
	return nil
}

// Stop sends a signal and waits until the process is gone.
func (c *Cluster) Stop(n *Node, sig syscall.Signal) error {
	c.mu.Lock()
	cmd, ended := n.cmd, n.ended
	n.cmd = nil
	c.mu.Unlock()
	if cmd == nil {
		return nil
	}
	if err := cmd.Process.Signal(sig); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-ended:
		return nil
	case <-time.After(stopWithin):
		_ = cmd.Process.Kill()
		<-ended
		return fmt.Errorf("%s did not stop within %s", n.ID, stopWithin)
	}
}

// Signal sends a signal that does not end the process, such as SIGSTOP or SIGCONT.
func (c *Cluster) Signal(n *Node, sig syscall.Signal) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.cmd == nil {
		return fmt.Errorf("%s does not run", n.ID)
	}
	return n.cmd.Process.Signal(sig)
}

// Running tells whether the process of a node runs.
func (c *Cluster) Running(n *Node) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.cmd == nil {
		return false
	}
	select {
	case <-n.ended:
		return false
	default:
		return true
	}
}

// Close kills all nodes.
func (c *Cluster) Close() {
	c.mu.Lock()
	all := slices.Concat(c.Nodes, c.spares)
	c.mu.Unlock()
	for _, n := range all {
		_ = c.Stop(n, syscall.SIGKILL)
	}
}

// Command runs the command line against the cluster, in its directory. An error holds the output.
func (c *Cluster) Command(args ...string) error {
	cmd := exec.Command(c.binary, args...)
	cmd.Dir, cmd.Env = c.Dir, []string{"HOME=" + c.Dir, "ROLLCALL_ADDR=" + c.Servers(), "ROLLCALL_TIMEOUT=1m"}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("rollcall %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return nil
}
