package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
)

// Start runs a node that does not run; Ready waits for it.
func (c *Cluster) Start(n *Node) (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.process != nil {
		return nil
	}
	n.process, err = harness.Start(exec.Command(n.Binary, c.ServeArgs(n)...), n.dir+".log")
	return err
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
	p := n.process
	n.process = nil
	c.mu.Unlock()
	if err := p.Stop(sig, stopWithin); err != nil {
		return fmt.Errorf("stop %s: %w", n.ID, err)
	}
	return nil
}

// Signal sends a signal that does not end the process, such as SIGCONT, or SIGSTOP, whose effect it waits for.
func (c *Cluster) Signal(n *Node, sig syscall.Signal) error {
	if p := c.processOf(n); p != nil {
		return p.Signal(sig)
	}
	return fmt.Errorf("%s does not run", n.ID)
}

// Running tells whether the process of a node runs.
func (c *Cluster) Running(n *Node) bool { return c.processOf(n).Running() }

func (c *Cluster) processOf(n *Node) *harness.Process {
	c.mu.Lock()
	defer c.mu.Unlock()
	return n.process
}

// Close kills all nodes and releases their ports.
func (c *Cluster) Close() {
	c.mu.Lock()
	all := slices.Concat(c.Nodes, c.spares)
	c.mu.Unlock()
	for _, n := range all {
		_ = c.Stop(n, syscall.SIGKILL)
	}
	_ = c.ports.Release()
}

// Command runs the command line against the cluster, in its directory. An error holds the output.
func (c *Cluster) Command(args ...string) error {
	cmd := exec.Command(c.binary, args...)
	cmd.Dir, cmd.Env = c.Dir, []string{"HOME=" + c.Dir, "ROLLCALL_ADDR=" + c.Servers(), "ROLLCALL_TIMEOUT=1m"}
	if c.Token != "" {
		cmd.Env = append(cmd.Env, "ROLLCALL_TOKEN="+c.Token)
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("rollcall %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return nil
}
