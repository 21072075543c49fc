//go:build upgrade

package e2e

import (
	"bytes"
	"flag"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
	"github.com/rollcall-io/rollcall/test/wait"
)

// test/upgrade/run builds the earlier binary and sets these.
var (
	previous      = flag.String("previous", "", "the binary of an earlier version")
	previousLevel = flag.String("previous-level", "1", "the highest feature level that it knows")
)

// Under writes and beats: up with the feature level held, down again, then up for good.
func TestUpgrade_RollingUpAndDownLosesNothing(t *testing.T) {
	c, old := nodes.New(t, binary, 3), previousCommand(t)
	for _, n := range c.Nodes() {
		n.Command = old
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	fleet := block("fleet", "10.0.0.1", 1000, 50, brief)
	c.Nodes()[0].MustRegister(fleet...)
	lives := c.KeepAlive(func(int) []*nodes.Node { return c.Nodes() }, fleet...)
	writers := c.Write(8, 20*time.Millisecond, c.Nodes)

	roll(t, c, []string{binary, "--grpc-addr=off", "--max-feature-level", *previousLevel})
	roll(t, c, old)
	roll(t, c, nil)
	c.Until("the new feature level", func() bool {
		return slices.ContainsFunc(c.Nodes(), func(n *nodes.Node) bool {
			return strings.Contains(n.Log(), fmt.Sprintf("feature level raised: level=%d", fsm.Level))
		})
	})
	pass(brief.Delete)

	sights, _ := lives.Stop()
	gap := writers.LongestGap()
	acked := checkAcked(t, c, writers.Stop())
	t.Logf("%d writes, %d failed, longest gap %s, %d false evictions", acked, writers.Failed(), gap, len(sights))
	if writers.Failed() > 0 || len(sights) > 0 {
		t.Errorf("%d writes failed on every node; live instances were seen dead: %v", writers.Failed(), sights)
	}
	checkTooLate(t, c.Nodes()[0], old)
}

// previousCommand runs the earlier binary, without a gRPC port if it knows one.
func previousCommand(t *testing.T) []string {
	help, err := exec.Command(*previous, "serve", "--help").Output()
	if err != nil {
		t.Fatalf("-previous %q: %v; use test/upgrade/run", *previous, err)
	}
	if bytes.Contains(help, []byte("--grpc-addr")) {
		return []string{*previous, "--grpc-addr=off"}
	}
	return []string{*previous}
}

// roll restarts one node after the other. The leader is second, so that each version may lead the other.
func roll(t *testing.T, c *nodes.Cluster, command []string) {
	leader := c.Leader()
	for _, n := range slices.Insert(c.Others(leader), 1, leader) {
		restartAs(t, n, command)
		c.WaitReady(n)
		pass(time.Second)
	}
}

func restartAs(t *testing.T, n *nodes.Node, command []string) {
	n.Signal(syscall.SIGTERM)
	if code := n.Exit(wait.Patience); code != 0 {
		t.Fatalf("%s exits with %d on SIGTERM", n.ID, code)
	}
	n.Command = command
	n.Start()
}

// checkTooLate expects the earlier version to refuse data of a higher feature level, and to say so.
func checkTooLate(t *testing.T, n *nodes.Node, old []string) {
	before := len(n.Log())
	restartAs(t, n, old)
	code := n.Exit(wait.Patience)
	reason := regexp.MustCompile(`.*(newer rollcall|format version).*`).FindString(n.Log()[before:])
	if code == 0 || reason == "" {
		t.Errorf("the earlier version exits with %d and names no newer format", code)
	}
	t.Logf("a late downgrade exits with %d: %s", code, reason)
}
