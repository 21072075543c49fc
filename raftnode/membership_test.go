package raftnode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// TestMembership_LeaderDiesWhileAWipedNodeReturns lets the leader go in the middle of the
// changes that take a wiped node in again. When it is back everything comes right.
func TestMembership_LeaderDiesWhileAWipedNodeReturns(t *testing.T) {
	for _, at := range []string{"removed", "without a vote"} {
		t.Run(at, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				// Without a slow disk all steps would pass in one instant of virtual time.
				c := startCluster(t, 3, func(_ int, o *Options) { o.Disk = (&faultyDisk{slow: 20 * time.Millisecond}).wrap })
				c.fill(0, 0, 50, 0)
				l, f := c.leader(), c.follower()
				old := c.nodes[f].local.ID()
				c.stop(f)
				if err := os.RemoveAll(c.nodes[f].opts.DataDir); err != nil {
					t.Fatal(err)
				}
				n := c.start(f)
				eventually(t, 20*time.Second, at, func() error {
					servers := c.nodes[l].local.Servers()
					_, stays := member.Find(servers, old)
					now, back := member.Find(servers, n.local.ID())
					if stays || back != (at == "without a vote") || back && now.Suffrage == raft.Voter {
						return errors.New("not yet")
					}
					return nil
				})
				c.stop(l)
				c.start(l)
				c.waitReady()
				var want string
				for _, n := range c.nodes {
					eventually(t, 20*time.Second, "one configuration of three voters", func() error {
						servers := n.local.Servers()
						for _, s := range servers {
							if s.Suffrage != raft.Voter {
								return fmt.Errorf("%v", servers)
							}
						}
						if got := fmt.Sprint(servers); want == "" && len(servers) == 3 {
							want = got
						} else if got != want {
							return fmt.Errorf("%s: %s, elsewhere %s", n.opts.NodeID, got, want)
						}
						return nil
					})
					if n.fsm.count() != 50 {
						t.Errorf("%s holds %d of 50", n.opts.NodeID, n.fsm.count())
					}
				}
			})
		})
	}
}

// The addresses on disk were those of before, and no leader was found (hashicorp/consul
// #457, rqlite/rqlite #1293).
func TestMembership_AllAddressesChangedAtOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		if _, err := c.nodes[0].Propose(t.Context(), instance(0)); err != nil {
			t.Fatal(err)
		}
		var join []string
		for i := range c.nodes {
			c.stop(i)
			join = append(join, network.FreeAddress())
		}
		for i, n := range c.nodes {
			n.opts.PeerAddr, n.opts.Join = join[i], join
			c.start(i)
		}
		c.waitReady()
		for i, n := range c.nodes {
			if _, err := n.Propose(t.Context(), instance(i+1)); err != nil {
				t.Errorf("write at %s: %v", n.opts.NodeID, err)
			}
			eventually(t, 20*time.Second, "the new addresses at "+n.opts.NodeID, func() error {
				if moved := n.bootstrap.FallbackAddrs(); len(moved) > 0 {
					return fmt.Errorf("%v unknown, the configuration is %v", moved, n.local.Servers())
				}
				return nil
			})
			if n.fsm.times(instance(0)) != 1 {
				t.Errorf("%s has lost what was written before", n.opts.NodeID)
			}
		}
	})
}

// The leader used to hand the member's place to whichever of the two asked last.
func TestMembership_CopyOfARunningMemberDoesNotGetItsPlace(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		original := c.nodes[c.follower()]
		opts := original.opts
		opts.DataDir, opts.PeerAddr = t.TempDir(), network.FreeAddress()
		id := original.identity.Identity()
		id.Started = false // else a directory without Raft state gets a new incarnation
		if err := identity.Save(opts.DataDir, id); err != nil {
			t.Fatal(err)
		}
		duplicate, err := Open(opts, newTestFSM())
		if err != nil {
			t.Fatal(err)
		}
		defer duplicate.Stop(context.Background())
		duplicate.group.Go(func() { duplicate.server.Serve(duplicate.mux.RPC()) })

		request := &peerpb.JoinRequest{Node: duplicate.bootstrap.Hello().Node, Level: featureLevel}
		eventually(t, time.Minute, "a refusal", func() error {
			leader := c.nodes[c.leader()]
			if _, heard := leader.readiness.LastProgress(id.Node); heard.IsZero() && leader != original {
				return errors.New("the leader has not heard from the original")
			}
			refusal, err := leader.membership.Join(t.Context(), request)
			if !strings.Contains(fmt.Sprint(refusal), "already runs at "+original.opts.PeerAddr) {
				return fmt.Errorf("refusal %v, error %v", refusal, err)
			}
			return nil
		})
	})
}
