package e2e

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// freshRead reads linearizably through a node and returns the weight of the only
// instance; -1 when the node did not answer 200.
func freshRead(n *nodes.Node, service string) int {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	a, err := n.Send(ctx, http.MethodGet, nodes.NS+"/instance/list", url.Values{"serviceName": {service}, "consistency": {"linearizable"}})
	var list struct{ Hosts []nodes.Host }
	if err != nil || a.Status != http.StatusOK || json.Unmarshal([]byte(a.Body), &list) != nil || len(list.Hosts) != 1 {
		return -1
	}
	return int(list.Hosts[0].Weight)
}

// startWithPatientLeader starts three nodes, whose leader goes on leading for a minute without word from the others.
func startWithPatientLeader(t *testing.T) *nodes.Cluster {
	c := nodes.New(t, binary, 3)
	first := c.Nodes()[0]
	first.Start()
	for _, n := range c.Others(first) {
		n.Command = []string{binary, "--grpc-addr=off", "--election-timeout=1m"}
		n.Start()
		n.Command = nil
	}
	c.WaitReady(c.Nodes()...)
	first.Signal(syscall.SIGTERM) // it hands over
	first.Exit(time.Minute)
	return c
}

// readsOnWaking sends reads to a paused node, calls wake, and counts those that show a weight other than want.
func readsOnWaking(n *nodes.Node, service string, want int, wake func()) (stale int64) {
	var reads sync.WaitGroup
	var others atomic.Int64
	for range wakingReads {
		reads.Go(func() {
			if got := freshRead(n, service); got != want && got != -1 {
				others.Add(1)
			}
		})
	}
	pass(200 * time.Millisecond) // they are in the kernel's hands
	wake()
	reads.Wait()
	return others.Load()
}

const wakingReads = 32

// TestLeaderPaused_AReadWhenItGoesOnIsFresh: a leader that stood still while another was elected believes that it
// still leads. Usually it steps down before it serves a read, so the first round keeps the news from it: its lease is
// long, the others have no connection to it, and they stand still when it goes on.
func TestLeaderPaused_AReadWhenItGoesOnIsFresh(t *testing.T) {
	row := figures.Track(t, "linearizable read of a leader that stood still")
	c := startWithPatientLeader(t)
	in := nodes.Instance{Service: "svc", IP: "10.0.0.1", Port: 80}.Lasting()
	write := func(n *nodes.Node, weight int) bool {
		form := in.Registration()
		form.Set("weight", strconv.Itoa(weight))
		a, err := n.Do(http.MethodPost, "/instance", form)
		return err == nil && a.OK()
	}
	for round := 1; round <= either(2, 20); round++ {
		old, newest := c.Leader(), 2*round+1
		c.Until("first write", func() bool { return write(old, newest-1) })
		old.Signal(syscall.SIGSTOP)
		var silent []*nodes.Node
		if round == 1 {
			silent = c.Others(old)
		}
		for _, n := range silent {
			n.Kill()
			n.Start()
		}
		c.Until("write while the leader stands still", func() bool { return write(c.Others(old)[0], newest) })
		for _, n := range silent {
			n.Signal(syscall.SIGSTOP)
		}
		stale := readsOnWaking(old, in.Service, newest, func() {
			old.Signal(syscall.SIGCONT)
			pass(time.Second)
			for _, n := range silent {
				n.Signal(syscall.SIGCONT)
			}
		})
		if row.Rounds++; stale > 0 {
			t.Fatalf("round %d: %d of %d linearizable reads show what was before the newest acknowledged write", round, stale, wakingReads)
		}
		c.Until("a fresh read at the former leader", func() bool { return freshRead(old, in.Service) == newest })
		if round == 1 { // for the usual election timeout
			old.Kill()
			old.Start()
		}
		c.WaitReady(c.Nodes()...)
	}
	row.Operations = wakingReads * row.Rounds
	row.Wrote(2*row.Rounds, 2*row.Rounds, 0)
}
