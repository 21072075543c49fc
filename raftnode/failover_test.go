package raftnode

import (
	"bytes"
	"context"
	"errors"
	"net"
	"syscall"
	"testing"
	"time"
)

// refuseCutLinks makes a cut link answer as a closed port does. The election timeout is
// longer than any pause of a busy machine.
func refuseCutLinks(_ int, o *Options) {
	o.ElectionTimeout = 10 * time.Second
	dial := o.Dial
	o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, syscall.ECONNREFUSED
		}
		return conn, nil
	}
}

func TestFailover_OneBadLinkKeepsTheLeaderAndTwoReplaceIt(t *testing.T) {
	c := startCluster(t, 3, refuseCutLinks)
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

	c.cutOff(old, true)
	eventually(t, time.Minute, "a write under a new leader", write)
	if id, _, _ := other.Leader(); id == leader.opts.NodeID {
		t.Errorf("%s still leads", id)
	}
	c.cutOff(old, false)
}
