package e2e

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
	"github.com/rollcall-io/rollcall/test/faults/figures"
)

// diskSize is the size of each node's disk: more than what must be free for writes, and
// that is all in memory.
const diskSize = "700m"

// onSmallDisks gives each node of a cluster a file system of its own.
func onSmallDisks(t *testing.T, c *nodes.Cluster) {
	t.Helper()
	for _, n := range c.Nodes() {
		if err := os.MkdirAll(n.Dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size="+diskSize, "tmpfs", n.Dir).CombinedOutput(); err != nil {
			t.Skipf("a small disk for each node needs the right to mount one: %v: %s", err, out)
		}
		t.Cleanup(func() {
			n.Kill()
			if out, err := exec.Command("umount", n.Dir).CombinedOutput(); err != nil {
				t.Errorf("umount %s: %v: %s", n.Dir, err, out)
			}
		})
	}
}

// leaveFree resizes the disk of a node so that it has this many free bytes. The disk is memory, and
// writing hundreds of megabytes instead would hold up the machine, with all tests that run on it.
func leaveFree(t *testing.T, n *nodes.Node, free uint64) {
	t.Helper()
	var fs syscall.Statfs_t
	if err := syscall.Statfs(n.Dir, &fs); err != nil {
		t.Fatal(err)
	}
	options := fmt.Sprint("remount,size=", (fs.Blocks-fs.Bfree)*uint64(fs.Bsize)+free)
	if out, err := exec.Command("mount", "-o", options, n.Dir).CombinedOutput(); err != nil {
		t.Fatalf("mount -o %s: %v: %s", options, err, out)
	}
}

// fill leaves no free byte on the disk of a node.
func fill(t *testing.T, n *nodes.Node) {
	t.Helper()
	leaveFree(t, n, 8<<20)
	f, err := os.OpenFile(filepath.Join(n.Dir, "ballast"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for zeros := make([]byte, 1<<20); err == nil; {
		_, err = f.Write(zeros)
	}
}

// makeRoom frees the disk of a node and waits until it is ready. It may have ended with a
// clear message; before is what it had printed until then.
func makeRoom(t *testing.T, c *nodes.Cluster, n *nodes.Node, before string) {
	t.Helper()
	leaveFree(t, n, 700<<20)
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
	onSmallDisks(t, c)
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	writers := c.Write(4, 20*time.Millisecond, c.Nodes)
	full := c.Leader()
	before := full.Log()

	leaveFree(t, full, 400<<20) // under 512 MiB are free: refused clearly, while it leads
	c.Within(10*time.Second, "refusal for want of disk", func() bool {
		a, err := full.Register(nodes.Instance{Service: "svc", IP: "10.0.0.1", Port: 80}.Lasting())
		return err == nil && a.Status == http.StatusServiceUnavailable && strings.Contains(a.Body, "disk")
	})

	filled := time.Now()
	fill(t, full)
	var back time.Time
	c.Within(20*time.Second, "write after the leader's disk was full", func() bool {
		back = writers.SentAfter(filled)
		return !back.IsZero()
	})
	if outage := back.Sub(filled); outage > c.Limit(10*time.Second) {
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
	onSmallDisks(t, c)
	for _, n := range c.Nodes() {
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	leader, full := c.Leader(), c.Followers()[0]
	rest := c.Others(full)
	writers := c.Write(4, 20*time.Millisecond, func() []*nodes.Node { return rest })
	pass(time.Second)
	before := full.Log()
	fill(t, full)
	pass(5 * time.Second)
	gap := writers.LongestGap()
	if gap > c.Limit(2*time.Second) { // less than any election takes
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
