//go:build upgrade

package e2e

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

const heldLevel = command.MinServingLevel - 1

// An operator has left --max-feature-level 23 on a cluster of 1.4.0, and begins the next upgrade. The new node must
// neither serve nor raise the level, even when it wins an election, so that 1.4.0 can take its place again.
func TestUpgrade_ANewNodeLeavesAClusterBelowItsLevelToTheOthers(t *testing.T) {
	if *previousLevel != command.MinServingLevel {
		t.Skip("only 1.4.0 serves both below and at the lowest level of this build")
	}
	t.Parallel()
	c, old := nodes.New(t, binary, 3), previousCommand(t)
	held := slices.Concat(old, []string{fmt.Sprint("--max-feature-level=", heldLevel)})
	for _, n := range c.Nodes() {
		n.Command = held
		n.Start()
	}
	awaitLevelOn(t, c, heldLevel, c.Nodes()...)
	writers := c.Write(2, 20*time.Millisecond, c.Nodes)

	first := c.Nodes()[0]
	others := c.Others(first)
	restartAs(t, first, nil)
	wantNotServing(t, c, first, "--max-feature-level on n2, n3")
	letWin(t, c, first, held)
	wantNotServing(t, c, first, "--max-feature-level on n2, n3")
	awaitLevelOn(t, c, heldLevel, others...)

	restartAs(t, first, held)
	awaitLevelOn(t, c, heldLevel, c.Nodes()...)
	if failed := writers.Failed(); failed > 0 {
		t.Errorf("%d writes failed on every node", failed)
	}

	// The level also rises with the new node in place. Only one node serves meanwhile, so writes may fail.
	restartAs(t, first, nil)
	for _, n := range others {
		restartAs(t, n, old)
		c.WaitReady(n)
	}
	awaitLevelOn(t, c, command.MinServingLevel, c.Nodes()...)
	checkAcked(t, c, writers.Stop())
}

func awaitLevelOn(t *testing.T, c *nodes.Cluster, level int, on ...*nodes.Node) {
	t.Helper()
	c.WaitReady(on...)
	for _, n := range on {
		c.Until(fmt.Sprintf("feature level %d on %s", level, n.ID), func() bool { return featureLevel(t, n) == level })
	}
}

// wantNotServing waits until the readiness probe of n gives the reason, and expects 503 for a read and a write.
func wantNotServing(t *testing.T, c *nodes.Cluster, n *nodes.Node, reason string) {
	t.Helper()
	c.Until("the reason in the readiness probe", func() bool {
		a, _ := n.Send(t.Context(), http.MethodGet, "/readyz", nil)
		return a.Status == http.StatusServiceUnavailable && strings.Contains(a.Body, reason)
	})
	form := url.Values{"serviceName": {"refused"}, "ip": {"127.0.0.1"}, "port": {"1"}}
	for method, target := range map[string]string{http.MethodGet: "/nacos/v1/ns/instance/list", http.MethodPost: "/nacos/v1/ns/instance"} {
		a, err := n.Send(t.Context(), method, target, form)
		if a.Status != http.StatusServiceUnavailable {
			t.Errorf("%s %s: %d %s %v, want 503", method, target, a.Status, a.Body, err)
		}
	}
}

// letWin restarts the leader until n has won an election. A leader that stops hands over to the member with the longest
// log, which is n about every other time.
func letWin(t *testing.T, c *nodes.Cluster, n *nodes.Node, leaderCommand []string) {
	t.Helper()
	before := len(n.Log())
	for range 20 {
		leader := c.Leader()
		if strings.Contains(n.Log()[before:], "term could not be established") {
			return
		}
		if leader != n {
			restartAs(t, leader, leaderCommand)
			c.WaitReady(leader)
		}
	}
	t.Fatalf("%s has won no election", n.ID)
}
