package e2e

import (
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// TestBackup_WipeAllNodesAndRestoreUnderLoad is the runbook "All nodes lost" of docs/guide/recover.md.
func TestBackup_WipeAllNodesAndRestoreUnderLoad(t *testing.T) {
	c := nodes.Start(t, binary, 3)
	file := filepath.Join(c.Root(), "all.rcbak")
	registerAll(t, c, crowdOf(either(500, 100_000), nodes.Instance{}.Lasting()))
	// Nothing is due in the short form: a stalled machine must not change the digest.
	timeout := either(10*time.Minute, 15*time.Second)
	live := block("live", "10.1.0.1", 1000, either(5, 200),
		nodes.Instance{Interval: time.Second, Timeout: timeout, Delete: 2 * timeout})
	c.Nodes()[0].MustRegister(live...)
	defer c.KeepBeating(live...)()
	others := registerOthers(c)
	acked := writeAWhile(c, "before", func() {})
	writeAWhile(c, "during", func() { backupCommand(t, c, c.Followers()[0], "save", file, "--yes") })
	c.Leader().MustRegister(others[1])

	wipeAll(c)
	t.Chdir(c.Root()) // for the undo file
	backupCommand(t, c, c.Followers()[0], "restore", file, "--yes", "--allow-foreign")
	for _, n := range c.Nodes() {
		backupCommand(t, c, n, "verify", "--live", file)
	}
	checkAcked(t, c, acked)
	restored := map[string]bool{others[0].Key(): false, others[2].Key(): true}
	c.Until("the health of the backup", func() bool { return maps.Equal(c.Leader().Keys("others"), restored) })
	checkHealthyAfterTwoBeats(t, c, others)

	watching := c.Watch("live", len(live))
	// Once more, now over a full cluster that has writes in flight.
	writeAWhile(c, "replaced", func() { backupCommand(t, c, c.Leader(), "restore", file, "--yes", "--allow-foreign") })
	checkAcked(t, c, writeAWhile(c, "after", func() { pass(either(0, 2*timeout+5*time.Second)) }))
	if sights := watching(); len(sights) > 0 {
		t.Errorf("beating instances were not healthy: %v", sights)
	}
}

func wipeAll(c *nodes.Cluster) {
	for _, n := range c.Nodes() {
		n.Kill()
		n.Wipe()
	}
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
}

// registerOthers returns three instances that do not beat: an unhealthy one, one that is not
// registered yet, and a healthy one.
func registerOthers(c *nodes.Cluster) []nodes.Instance {
	others := block("others", "10.2.0.1", 1000, 3, nodes.Instance{}.Lasting())
	form := others[0].Registration()
	form.Set("healthy", "false")
	c.Until("an unhealthy registration", func() bool {
		a, err := c.Leader().Do(http.MethodPost, "/instance", form)
		return err == nil && a.OK()
	})
	c.Leader().MustRegister(others[2])
	return others
}

// checkHealthyAfterTwoBeats gives each instance two answered beats, as a client sends them, and
// then waits until every node lists it as healthy. An election may drop a beat, so the count
// starts again in a new term.
func checkHealthyAfterTwoBeats(t *testing.T, c *nodes.Cluster, instances []nodes.Instance) {
	for i, in := range instances {
		via, counted := c.Nodes()[i%len(c.Nodes())], -1
		c.Until(in.Key()+" healthy after two beats", func() bool {
			if now := termsLed(c); now != counted {
				counted = now
				for range 2 {
					c.Until("an answered beat", func() bool { return via.Sustain(t.Context(), in) })
				}
			}
			return !slices.ContainsFunc(c.Nodes(), func(n *nodes.Node) bool { return !n.Keys(in.Service)[in.Key()] })
		})
	}
	t.Logf("%d instances are healthy on all nodes after two beats", len(instances))
}

func termsLed(c *nodes.Cluster) (terms int) {
	for _, n := range c.Nodes() {
		terms += strings.Count(n.Log(), "entering leader state")
	}
	return terms
}

// writeAWhile runs do among writers, and returns what was acknowledged to them.
func writeAWhile(c *nodes.Cluster, name string, do func()) map[string][]string {
	began := time.Now()
	writers := c.WriteTo(name, 4, 10*time.Millisecond, c.Nodes)
	c.Until("a write", func() bool { return !writers.SentAfter(began).IsZero() })
	do()
	return writers.Stop()
}

// backupCommand repeats a command that an election, or a cluster that is still forming, fails.
func backupCommand(t *testing.T, c *nodes.Cluster, via *nodes.Node, args ...string) {
	t.Helper()
	c.Within(5*time.Minute, "rollcall backup "+args[0], func() bool {
		began := time.Now()
		code, out := c.Run(3*time.Minute, slices.Concat([]string{"backup"}, args, []string{"--addr", via.HTTP})...)
		t.Logf("%s through %s: exit %d after %s\n%s", args[0], via.ID, code, time.Since(began), out)
		const unavailable, unknown = 5, 6
		if code != 0 && code != unavailable && code != unknown && !strings.Contains(out, "feature level") {
			t.FailNow()
		}
		if code != 0 && args[0] == "restore" {
			via = c.Leader() // an interrupted restore may leave its node not ready
		}
		return code == 0
	})
}
