package clitest

import (
	"strings"
	"testing"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// Live starts a cluster of three nodes that n1 leads, and a Shell whose ROLLCALL_ADDR names n1, n2 and n3.
// tweak, if not nil, changes the options of each node. Call it inside memnet.Test: in real time a stalled
// machine could cause an election, which changes what commands print.
func Live(t *testing.T, commands func() []*cobra.Command, tweak func(*server.Options)) (*Shell, *cluster.Cluster) {
	t.Helper()
	if memnet.Current() == nil {
		t.Fatal("call clitest.Live inside memnet.Test")
	}
	gin.SetMode(gin.ReleaseMode)
	c := cluster.Start(t, 3, func(o *server.Options) {
		o.Version, o.EmptyServiceTTL = "test", 0
		if o.NodeID != "n1" {
			o.ElectionTimeout = 5 * time.Second // so that n1 campaigns first
		}
		if tweak != nil {
			tweak(o)
		}
	})
	s := New(t, commands)
	s.Replace(c.Agreed().Node.Raft().Status().ClusterID, "<cluster>")
	var addrs []string
	for _, m := range c.Members() {
		addrs = append(addrs, m.HTTP)
	}
	t.Setenv(cli.EnvName("addr"), strings.Join(addrs, ","))
	return s, c
}

// LoseQuorum stops all nodes but n1 and waits until n1 knows no leader. Later commands
// go to n1 alone.
func (s *Shell) LoseQuorum(c *cluster.Cluster) {
	left := c.Members()[0]
	for _, m := range c.Others(left) {
		m.Stop()
	}
	time.Sleep(100 * time.Millisecond) // a leader that stops hands over, and its vote may still be under way
	c.Until("n1 without a leader", func() bool {
		id, _, _ := left.Node.Raft().Leader()
		return id == ""
	})
	s.T.Setenv(cli.EnvName("addr"), left.HTTP)
}

// NeedLeader checks, after LoseQuorum, that each line gives up and says what to do. The
// lines run at the same time, because each waits for a leader. A write may end as unknown if
// the node's refusal takes longer than the command waits.
func (s *Shell) NeedLeader(lines ...string) {
	s.T.Helper()
	var jobs []*Job
	for _, line := range lines {
		jobs = append(jobs, s.Start(line+" --timeout 1s"))
	}
	for i, j := range jobs {
		if r := j.Wait(); r.Code != cli.ExitUnavailable && r.Code != cli.ExitUnknown {
			s.T.Errorf("rollcall %s without a leader: %+v", lines[i], r)
		}
	}
}
