package raftnode

import (
	"context"
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// opened opens a node without starting it, hands it to f and stops it.
func (c *testCluster) opened(i int, f func(*Node)) {
	c.t.Helper()
	n, err := Open(c.nodes[i].opts, newTestFSM())
	if err != nil {
		c.t.Fatal(err)
	}
	f(n)
	if err := n.Stop(context.Background()); err != nil {
		c.t.Fatal(err)
	}
}

// found leaves the first node as if it had died right after it wrote the configuration
// of itself and of the two others under these incarnations; "" is the one that they have.
func (c *testCluster) found(incarnations ...string) {
	c.t.Helper()
	var members raft.Configuration
	for i := range c.nodes {
		incarnation := ""
		if i > 0 {
			incarnation = incarnations[i-1]
		}
		if incarnation == "" {
			c.opened(i, func(n *Node) { incarnation = n.local.Incarnation })
		}
		members.Servers = append(members.Servers, raft.Server{
			ID: member.ServerID(c.nodes[i].opts.NodeID, incarnation), Address: raft.ServerAddress(c.nodes[i].opts.PeerAddr),
		})
	}
	c.opened(0, func(n *Node) {
		if err := n.core.bootstrap(members); err != nil {
			c.t.Fatal(err)
		}
	})
}

// TestFounding_IsForgottenWhenTheOtherDisksAreGone: the node that formed the cluster was
// killed right after the bootstrap entry, and the two other disks were wiped.
func TestFounding_IsForgottenWhenTheOtherDisksAreGone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 3, nil)
		c.found("gone", "gone")
		c.start(0)
		c.start(1)
		stays(t, 700*time.Millisecond, "with one node missing nothing is forgotten", func() error {
			if _, only, err := c.nodes[0].store.Pristine(); !only || err != nil {
				return errors.Join(errors.New("forgotten"), err)
			}
			return nil
		})
		c.start(2)
		c.waitReady()
		eventually(t, 15*time.Second, "a write", func() error {
			_, err := c.nodes[1].Propose(context.Background(), instance(1))
			return err
		})
		if got := len(c.nodes[0].Members()); got != 3 {
			t.Errorf("%d members, want 3", got)
		}
	})
}

// TestFounding_IsKeptForItsMajority: one of the two others is what it was, which is a
// majority with the node that formed the cluster; the third need not be there.
func TestFounding_IsKeptForItsMajority(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 3, nil)
		c.found("", "gone")
		c.start(0)
		stays(t, 500*time.Millisecond, "alone it waits", func() error {
			if c.nodes[0].bootstrap.Decided() {
				return errors.New("it has decided")
			}
			return nil
		})
		c.start(1)
		c.waitReady()
		c.start(2) // its old self is in the configuration; it is taken in anew
		c.waitReady()
		if got := len(c.nodes[0].Members()); got != 3 {
			t.Errorf("%d members, want 3", got)
		}
	})
}

// TestFounding_HalfWrittenIsForgotten: the crash came between Raft's two writes. Raft
// takes the first of them for state, and such a node would wait for a leader for ever.
func TestFounding_HalfWrittenIsForgotten(t *testing.T) {
	memnet.Test(t, func(t *testing.T) { startHalfWritten(t, 3) })
}

func TestFounding_HalfWrittenIsForgottenByALoneNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) { startHalfWritten(t, 1) })
}

func startHalfWritten(t *testing.T, nodes int) {
	c := newTestCluster(t, nodes, nil)
	c.opened(0, func(n *Node) {
		if err := errors.Join(n.store.SetIncarnation(n.local.Incarnation), n.store.Stable.SetUint64([]byte("CurrentTerm"), 1)); err != nil {
			t.Fatal(err)
		}
	})
	for i := range c.nodes {
		c.start(i)
	}
	c.waitReady()
}

// TestFounding_LostWithItsMakerIsFormedAnew: the two others have seen the configuration
// and run Raft, but its maker reached neither of them before its disk was lost.
func TestFounding_LostWithItsMakerIsFormedAnew(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var c *testCluster
		c = newTestCluster(t, 3, func(i int, o *Options) {
			if i != 0 {
				return
			}
			dial := o.Dial
			o.Dial = func(ctx context.Context, to string) (net.Conn, error) {
				if n := c.nodes[0].Node; n != nil && n.bootstrap.Decided() {
					return nil, errors.New("cut off")
				}
				return dial(ctx, to)
			}
		})
		for i := range c.nodes {
			c.start(i)
		}
		eventually(t, 20*time.Second, "the others run Raft", func() error {
			for _, n := range c.nodes[1:] {
				if n.local.Raft() == nil || !n.bootstrap.HasNoState() {
					return errors.New("not yet")
				}
			}
			return nil
		})
		c.stop(0)
		if err := os.RemoveAll(c.nodes[0].opts.DataDir); err != nil {
			t.Fatal(err)
		}
		c.nodes[0].Node, c.nodes[0].opts.Dial = nil, c.nodes[1].opts.Dial
		c.start(0)
		c.waitReady()
	})
}

// TestFounding_OrdinaryStateIsNone: whatever took part in an election is never forgotten.
func TestFounding_OrdinaryStateIsNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		for i := range c.nodes {
			c.stop(i)
		}
		for i := range c.nodes {
			c.opened(i, func(n *Node) {
				if _, only, err := n.store.Pristine(); only || err != nil {
					t.Errorf("node %d: founding %v, %v", i, only, err)
				}
				if !n.bootstrap.Decided() {
					t.Errorf("node %d asks before it goes on", i)
				}
				if n.store.ForgetPristine() == nil {
					t.Errorf("node %d forgot its state", i)
				}
			})
		}
	})
}
