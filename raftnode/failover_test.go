package raftnode

import (
	"bytes"
	"context"
	"errors"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// refuseCutLinks makes a cut link answer as a closed port does.
func refuseCutLinks(_ int, o *Options) {
	dial := o.Dial
	o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, syscall.ECONNREFUSED
		}
		return conn, nil
	}
}

// failovers sums rollcall_raft_failovers_total over the nodes' metrics.
func failovers(t *testing.T, metrics []*prometheus.Registry) (sum float64) {
	t.Helper()
	for _, m := range metrics {
		families, err := m.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, family := range families {
			if family.GetName() == "rollcall_raft_failovers_total" {
				sum += family.GetMetric()[0].GetCounter().GetValue()
			}
		}
	}
	return sum
}

func TestFailover_OneBadLinkKeepsTheLeaderAndTwoReplaceIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		metrics := make([]*prometheus.Registry, 3)
		c := startCluster(t, 3, func(i int, o *Options) {
			refuseCutLinks(i, o)
			metrics[i] = prometheus.NewRegistry()
			o.Metrics = metrics[i]
		})
		old := c.leader()
		leader, cut, other := c.nodes[old], c.nodes[(old+1)%3], c.nodes[(old+2)%3]
		term := leader.local.Raft().CurrentTerm()

		c.links.set(leader.opts.PeerAddr, cut.opts.PeerAddr, true)
		c.links.set(cut.opts.PeerAddr, leader.opts.PeerAddr, true)
		eventually(t, time.Minute, "one follower loses the leader", func() error {
			if report, _ := cut.failover.Answer(t.Context(), nil); !bytes.Contains(report, []byte(`"lost":true`)) {
				return errors.New(string(report))
			}
			return nil
		})
		write := func() error { _, err := other.Propose(t.Context(), instance(0)); return err }
		eventually(t, time.Minute, "a write beside the bad link", write)
		if got := cut.local.Raft().CurrentTerm(); got != term {
			t.Fatalf("one bad link raised the term from %d to %d", term, got)
		}
		if n := failovers(t, metrics); n != 0 {
			t.Fatalf("one bad link started %v failovers", n)
		}

		c.cutOff(old, true)
		eventually(t, time.Minute, "a write under a new leader", write)
		if id, _, _ := other.Leader(); id == leader.opts.NodeID {
			t.Errorf("%s still leads", id)
		}
		if failovers(t, metrics) == 0 {
			t.Error("rollcall_raft_failovers_total did not rise: Raft's timers replaced the leader")
		}
		c.cutOff(old, false)
	})
}
