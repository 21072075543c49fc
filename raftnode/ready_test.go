package raftnode

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// A node that is cut off tells how old its state is, more and more.
func TestLag_GrowsWithoutALeader(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		if _, err := c.nodes[0].Propose(t.Context(), instance(0)); err != nil {
			t.Fatal(err)
		}
		last := c.follower()
		for i := range c.nodes {
			if i != last {
				c.stop(i)
			}
		}
		began, n := time.Now(), c.nodes[last]
		eventually(t, 20*time.Second, "a lag of two seconds", func() error {
			if lag := n.Lag(); lag < 2*time.Second {
				return fmt.Errorf("%v, %v after the others stopped", lag, time.Since(began))
			}
			return nil
		})
		if err := n.Ready(); err != nil {
			t.Errorf("a node that was ready serves reads: %v", err)
		}
	})
}

func TestReady_SaysWhatIsMissing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 3, nil)
		n := c.start(0)
		says := func(what string) func() error {
			return func() error {
				if err := n.Ready(); !errors.Is(err, registry.ErrNotReady) || !strings.Contains(err.Error(), what) {
					return fmt.Errorf("%v, want %q in it", err, what)
				}
				return nil
			}
		}
		eventually(t, 15*time.Second, "nobody else there", says("1 of 3 nodes reached"))
		c.start(1)
		eventually(t, 15*time.Second, "two there", says("2 of 3 nodes reached"))
		c.start(2)
		c.waitReady()
		for i := range c.nodes {
			c.stop(i)
		}
		n = c.start(0)
		eventually(t, 15*time.Second, "no majority", says("no leader"))
	})
}

func TestReady_NamesSettingsOnTheWrongMachine(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 3, func(i int, o *Options) { o.Advertise = o.Join[[]int{1, 0, 2}[i]] })
		for i := range c.nodes {
			c.start(i)
		}
		for _, n := range c.nodes {
			eventually(t, 15*time.Second, "the cause on "+n.opts.NodeID, func() error {
				if err := n.Ready(); err == nil || !strings.Contains(err.Error(), "each machine has its own settings") {
					return fmt.Errorf("ready: %v", err)
				}
				return nil
			})
		}
	})
}
