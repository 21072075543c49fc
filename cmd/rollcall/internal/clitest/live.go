package clitest

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/server"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// attempts is how often Live starts a script.
const attempts = 3

// disturbed is the panic that abandons an attempt.
type disturbed struct{}

// Live runs script against a new cluster of three nodes that n1 leads; ROLLCALL_ADDR names
// n1, n2 and n3. tweak, if not nil, changes the options of each node.
//
// A stalled machine can cause an election, which changes what commands print. The script then
// starts again on a new cluster, at most twice. Nothing else is retried: an unknown outcome
// under an unchanged leader is a fault.
func Live(t *testing.T, commands func() []*cobra.Command, tweak func(*server.Options),
	script func(*Shell, *cluster.Cluster),
) {
	for attempt, again := 1, true; again && !t.Failed(); attempt++ {
		again = false
		t.Run("cluster", func(t *testing.T) {
			defer func() {
				r := recover()
				if _, again = r.(disturbed); r != nil && !again {
					panic(r)
				}
			}()
			s, c := start(t, commands, tweak)
			if attempt < attempts {
				s.abandonOnElection(c.Members()[0])
			}
			script(s, c)
		})
	}
}

func start(t *testing.T, commands func() []*cobra.Command, tweak func(*server.Options)) (*Shell, *cluster.Cluster) {
	gin.SetMode(gin.ReleaseMode)
	c := cluster.Start(t, 3, func(o *server.Options) {
		o.Version, o.EmptyServiceTTL, o.ElectionTimeout = "test", 0, 5*time.Second
		if o.NodeID == "n1" {
			o.ElectionTimeout = time.Second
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

func (s *Shell) abandonOnElection(leader *cluster.Member) {
	raft := leader.Node.Raft()
	_, first, _ := raft.Leader()
	s.check = func() {
		if _, term, leads := raft.Leader(); !leads || term != first {
			s.T.Logf("starting again: term %d after %d, n1 leads: %t", term, first, leads)
			s.noteRetry()
			panic(disturbed{})
		}
	}
	s.check()
}

// noteRetry adds a line to the file from which .ci/run counts retries, if there is one: the log of
// a test that passes is not shown.
func (s *Shell) noteRetry() {
	path := os.Getenv("ROLLCALL_REPEATS_FILE")
	if path == "" {
		return
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = f.WriteString("--- again  " + s.T.Name() + "\n")
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		s.T.Errorf("note the retry: %v", err)
	}
}

// AllowElections tells Live that the script changes the leader on purpose from here on.
func (s *Shell) AllowElections() { s.check = func() {} }

// LoseQuorum stops all nodes but n1 and waits until n1 knows no leader. Later commands
// go to n1 alone.
func (s *Shell) LoseQuorum(c *cluster.Cluster) {
	s.AllowElections()
	left := c.Members()[0]
	for _, m := range c.Others(left) {
		m.Stop()
	}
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
