//go:build !race

// hashicorp/raft v1.7.3 reads a peer without its lock in pipelineSend, for a log line, while an address changes.

package raftnode

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// Containers that start in another order get each other's IP addresses.
func TestMembership_NodesTakeEachOthersAddresses(t *testing.T) {
	for _, places := range [][]int{{1, 2, 0}, {2, 0, 1}, {1, 0, 2}, {1, 2, 3}, {1, 0, 3, 4, 2}} {
		t.Run(fmt.Sprint(places), func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) { takePlaces(t, places) })
		})
	}
}

// takePlaces restarts each node at the address of the node that places names. One past the last is a new address.
func takePlaces(t *testing.T, places []int) {
	c := startCluster(t, len(places), nil)
	if _, err := c.nodes[0].Propose(t.Context(), instance(0)); err != nil {
		t.Fatal(err)
	}
	var addresses, join []string
	for i, n := range c.nodes {
		c.stop(i)
		addresses = append(addresses, n.opts.PeerAddr)
	}
	addresses = append(addresses, network.FreeAddress())
	for _, place := range places {
		join = append(join, addresses[place])
	}
	for i, n := range c.nodes {
		n.opts.PeerAddr = join[i]
		n.opts.Join = join
		c.start(i)
	}
	eventually(t, 20*time.Second, "the new addresses", func() (err error) {
		for i, n := range c.nodes {
			for _, other := range c.nodes {
				servers := other.local.Servers()
				s, found := member.Find(servers, n.local.ID())
				if servers != nil && (!found || s.Suffrage != raft.Voter) {
					t.Fatalf("%s has lost its vote: %v", n.opts.NodeID, servers)
				}
				if string(s.Address) != join[i] {
					err = fmt.Errorf("%s has %v", other.opts.NodeID, servers)
				}
			}
		}
		return err
	})
	c.waitReady()
	c.stop(0)
	time.Sleep(5 * time.Second)
	for i, n := range c.nodes[1:] {
		_, err := n.Propose(t.Context(), instance(i+1))
		if err != nil || n.fsm.times(instance(0)) != 1 {
			t.Errorf("%s has the first write %d times, and a new one: %v", n.opts.NodeID, n.fsm.times(instance(0)), err)
		}
	}
}

func TestMembership_ANodeThatIsBehindTakesTheAddressOfADeadOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		c.stop(0)
		time.Sleep(5 * time.Second)
		stays := c.nodes[1]
		if _, err := stays.Propose(t.Context(), instance(0)); err != nil {
			t.Fatal(err)
		}
		c.stop(2)
		time.Sleep(5 * time.Second)
		c.nodes[0].opts.PeerAddr = c.nodes[2].opts.PeerAddr
		c.start(0)
		time.Sleep(10 * time.Second)
		if _, err := c.nodes[0].Propose(t.Context(), instance(1)); err != nil {
			t.Fatal(err)
		}
		dead, _ := member.Find(stays.local.Servers(), c.nodes[2].local.ID())
		if dead.Address != "unknown-n3" || dead.Suffrage != raft.Voter {
			t.Errorf("the configuration is %v", stays.local.Servers())
		}
	})
}
