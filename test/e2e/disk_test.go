package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// onSmallDisks gives each node of a cluster a file system of its own.
func onSmallDisks(c *nodes.Cluster) {
	for _, n := range c.Nodes() {
		n.MountDisk()
	}
}

// makeRoom frees the disk of a node and waits until it is ready. It may have ended with a
// clear message; before is what it had printed until then.
func makeRoom(t *testing.T, c *nodes.Cluster, n *nodes.Node, before string) {
	t.Helper()
	n.FreeDisk()
	if !n.Running() {
		if said := strings.TrimPrefix(n.Log(), before); !strings.Contains(said, "space") {
			t.Errorf("%s ended without a word about space: %s", n.ID, said)
		}
		n.Start()
	}
	c.WaitReady(n)
}

// TestLeadersDiskFull_WritesGoOnElsewhereAndNoneIsLost: a leader that could not append kept
// the lead, and the cluster took no writes (hashicorp/consul #665; etcd-io/etcd #3068;
// hashicorp/vault #14372).
func TestLeadersDiskFull_WritesGoOnElsewhereAndNoneIsLost(t *testing.T) {
	row := figures.Track(t, "disk full on the leader")
	c := nodes.New(t, binary, 3, unhurried...)
	onSmallDisks(c)
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	writers := c.Write(4, 20*time.Millisecond, c.Nodes)
	full := c.Leader()

	full.LeaveFree(400 << 20) // it would refuse writes, so it hands over
	c.Within(10*time.Second, "another leader", func() bool { return c.Leader() != full })
	full.MustRegister(nodes.Instance{Service: "svc", IP: "127.0.0.2", Port: 80}.Lasting())
	full = c.Leader()
	before := full.Log()

	full.FillDisk()
	filled := time.Now()
	// Appends may succeed until the file has to grow.
	c.Within(10*time.Second, "a leader with room", func() bool { return c.Leader() != full })
	replaced := time.Now()
	var back time.Time
	c.Within(20*time.Second, "write after the leader's disk was full", func() bool {
		back = writers.SentAfter(replaced)
		return !back.IsZero()
	})
	if outage := back.Sub(filled); c.Exceeds(filled, outage, 10*time.Second) {
		t.Errorf("writes were back after %s, want 10 s at most", outage)
	} else {
		t.Logf("outage %s", outage)
	}
	pass(2 * time.Second)
	if leader := c.Leader(); leader == full {
		t.Errorf("%s leads although its disk is full", full.ID)
	}

	makeRoom(t, c, full, before)
	total := checkAcked(t, c, writers.Stop())
	row.Rounds = 1
	row.Outage(back.Sub(filled))
	row.Wrote(writers.Sent(), total, 0)
	t.Logf("%d acknowledged writes listed on all nodes", total)
}

// TestFollowersDiskFull_CostsTheClusterNothing: a follower that cannot append falls behind
// or ends, and the others go on as if it were away.
func TestFollowersDiskFull_CostsTheClusterNothing(t *testing.T) {
	row := figures.Track(t, "disk full on a follower")
	c := nodes.New(t, binary, 3, "--election-timeout", "3s")
	onSmallDisks(c)
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	leader, full := c.Leader(), c.Followers()[0]
	rest := c.Others(full)
	writers := c.Write(4, 20*time.Millisecond, func() []*nodes.Node { return rest })
	pass(time.Second)
	before := full.Log()
	full.FillDisk()
	pass(5 * time.Second)
	gap := writers.LongestGap()
	if c.Exceeds(writers.LongestGapBegan(), gap, 2*time.Second) { // less than any election takes
		t.Errorf("no write for %s while a follower's disk is full, want 2 s at most", gap)
	}
	if now := c.Leader(); now != leader {
		t.Errorf("%s leads, it was %s before a follower's disk was full", now.ID, leader.ID)
	}
	makeRoom(t, c, full, before)
	total := checkAcked(t, c, writers.Stop())
	row.Rounds = 1
	row.Outage(gap)
	row.Wrote(writers.Sent(), total, 0)
}
