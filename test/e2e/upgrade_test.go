//go:build upgrade

package e2e

import (
	"encoding/json"
	"flag"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// test/upgrade/run builds the earlier binary and sets these.
var (
	previous      = flag.String("previous", "", "the binary of an earlier version")
	previousLevel = flag.Int("previous-level", command.MinServingLevel, "the highest feature level that it knows")
)

// Under writes and heartbeats: up with the feature level held, down again, then up without the
// hold. The level rises only after the last node, and only a higher level rules out a downgrade.
func TestUpgrade_RollingUpAndDownLosesNothing(t *testing.T) {
	c, old := nodes.New(t, binary, 3), previousCommand(t)
	startPrevious(t, c)
	fleet := block("fleet", "10.0.0.1", 1000, 50, brief)
	c.Nodes()[0].MustRegister(fleet...)
	lives := c.KeepAlive(func(int) []*nodes.Node { return c.Nodes() }, fleet...)
	writers := c.Write(8, 20*time.Millisecond, c.Nodes)

	relayConfig(t, c, 0)
	roll(t, c, []string{binary, "--grpc-addr=off", "--max-feature-level", strconv.Itoa(*previousLevel)})
	relayConfig(t, c, 1)
	roll(t, c, old)
	relayConfig(t, c, 2)
	upgrade(t, c)
	relayConfig(t, c, 3)
	pass(brief.Delete)

	sights, _ := lives.Stop()
	gap := writers.LongestGap()
	written := writers.Stop()
	acked := checkAcked(t, c, written)
	t.Logf("%d writes, %d failed, longest gap %s, %d false evictions", acked, writers.Failed(), gap, len(sights))
	if writers.Failed() > 0 || len(sights) > 0 {
		t.Errorf("%d writes failed on every node; live instances were seen dead: %v", writers.Failed(), sights)
	}
	if fsm.Level > *previousLevel {
		checkTooLate(t, c.Nodes()[0], old)
		return
	}
	roll(t, c, old)
	checkAcked(t, c, written)
}

// startPrevious forms a cluster of the earlier version.
func startPrevious(t *testing.T, c *nodes.Cluster) {
	for _, n := range c.Nodes() {
		n.Command = previousCommand(t)
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	for _, n := range c.Nodes() {
		c.Until("the earlier feature level on "+n.ID, func() bool { return atPreviousLevel(t, n) })
	}
}

// relayConfig expects on every node the configuration of the step before, which the other version
// stored, and publishes that of this step.
func relayConfig(t *testing.T, c *nodes.Cluster, step int) {
	const path = "/nacos/v1/cs/configs"
	form := url.Values{"dataId": {"relayed"}, "group": {"upgrade"}, "consistency": {"linearizable"}}
	for _, n := range c.Nodes() {
		if a, err := n.Send(t.Context(), http.MethodGet, path, form); step > 0 && (err != nil || a.Body != strconv.Itoa(step-1)) {
			t.Fatalf("configuration on %s at step %d: %d %s %v", n.ID, step, a.Status, a.Body, err)
		}
	}
	form.Set("content", strconv.Itoa(step))
	if a, err := c.Nodes()[0].Send(t.Context(), http.MethodPost, path, form); err != nil || a.Status != http.StatusOK {
		t.Fatalf("publish at step %d: %d %s %v", step, a.Status, a.Body, err)
	}
}

// previousCommand runs the earlier binary without a gRPC port.
func previousCommand(t *testing.T) []string {
	_, err := exec.LookPath(*previous)
	if err != nil {
		t.Fatalf("-previous %q: %v; use test/upgrade/run", *previous, err)
	}
	return []string{*previous, "--grpc-addr=off"}
}

// rollOrder has the leader second, so that each version may lead the other.
func rollOrder(c *nodes.Cluster) []*nodes.Node {
	leader := c.Leader()
	return slices.Insert(c.Others(leader), 1, leader)
}

// roll restarts one node after the other with a command that must not raise the feature level.
func roll(t *testing.T, c *nodes.Cluster, command []string) {
	for _, n := range rollOrder(c) {
		restartAtPreviousLevel(t, c, n, command)
	}
}

// upgrade restarts one node after the other with this build, which may raise the feature level.
func upgrade(t *testing.T, c *nodes.Cluster) {
	order := rollOrder(c)
	last := order[len(order)-1]
	for _, n := range order[:len(order)-1] {
		restartAtPreviousLevel(t, c, n, nil)
	}
	// Only an upgraded leader could raise the level too early, so one must lead before the last step.
	if c.Leader() == last {
		restartAtPreviousLevel(t, c, last, last.Command)
	}
	restartAs(t, last, nil)
	c.WaitReady(last)
	for _, n := range c.Nodes() {
		c.Until("this build's feature level on "+n.ID, func() bool { return featureLevel(t, n) == fsm.Level })
	}
	t.Logf("feature level %d before the last node was upgraded, %d after", *previousLevel, fsm.Level)
}

// restartAtPreviousLevel restarts a node and then watches the feature level of all for a second.
func restartAtPreviousLevel(t *testing.T, c *nodes.Cluster, n *nodes.Node, command []string) {
	restartAs(t, n, command)
	c.WaitReady(n)
	for range 10 {
		pass(100 * time.Millisecond)
		for _, m := range c.Nodes() {
			if !atPreviousLevel(t, m) {
				t.Fatalf("%s is at feature level %d after the restart of %s, want %d", m.ID, featureLevel(t, m), n.ID, *previousLevel)
			}
		}
	}
}

func atPreviousLevel(t *testing.T, n *nodes.Node) bool {
	return featureLevel(t, n) == *previousLevel
}

// featureLevel is the cluster's level as a node reports it.
func featureLevel(t *testing.T, n *nodes.Node) int {
	a, err := n.Native(t.Context(), http.MethodGet, "/status", "")
	var status struct{ FeatureLevel int }
	if err != nil || a.Status != http.StatusOK || json.Unmarshal([]byte(a.Body), &status) != nil {
		t.Fatalf("status of %s: %d %s %v", n.ID, a.Status, a.Body, err)
	}
	return status.FeatureLevel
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
	reason := regexp.MustCompile(`.*(newer rollcall|format version|has format).*`).FindString(n.Log()[before:])
	if code == 0 || reason == "" {
		t.Errorf("the earlier version exits with %d and names no newer format", code)
	}
	t.Logf("a late downgrade exits with %d: %s", code, reason)
}
