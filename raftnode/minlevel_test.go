package raftnode

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

func TestFirstLevel(t *testing.T) {
	type node struct {
		level                     uint32
		silent, nonVoter, unready bool
	}
	silent := node{silent: true}
	for name, c := range map[string]struct {
		nodes     []node
		level     uint32
		successor raft.ServerID
	}{
		"a lone node":                   {nodes: []node{{level: 27}}, level: 27},
		"all respond":                   {nodes: []node{{level: 27}, {level: 26}, {level: 27}}, level: 26},
		"one is held":                   {nodes: []node{{level: 27}, {level: 24}, {level: 27}}, level: 24},
		"one is silent":                 {nodes: []node{{level: 27}, {level: 27}, silent}, level: 24},
		"two are silent":                {nodes: []node{{level: 27}, silent, silent}},
		"half are silent":               {nodes: []node{{level: 27}, {level: 27}, silent, silent}},
		"non-voters make no majority":   {nodes: []node{{level: 27}, {level: 27, nonVoter: true}, silent}},
		"a held non-voter counts":       {nodes: []node{{level: 27}, {level: 25, nonVoter: true}}, level: 25},
		"an older non-voter cannot win": {nodes: []node{{level: 27}, {level: 23, nonVoter: true}}, level: 24},
		"an older voter":                {nodes: []node{{level: 27}, {level: 27}, {level: 23}}, successor: "n3"},
		"a voter that tells no level":   {nodes: []node{{level: 27}, {}, silent}, successor: "n2"},
		"an older voter is stopping":    {nodes: []node{{level: 27}, {level: 23, unready: true}, {level: 23}}, successor: "n3"},
		"the older voter is starting":   {nodes: []node{{level: 27}, {level: 27}, {level: 23, unready: true}}, successor: "n3"},
	} {
		t.Run(name, func(t *testing.T) {
			var servers []raft.Server
			said := responses{}
			for i, n := range c.nodes {
				s := raft.Server{ID: raft.ServerID(fmt.Sprint("n", i+1))}
				if n.nonVoter {
					s.Suffrage = raft.Nonvoter
				}
				if !n.silent {
					said[s.ID] = &peerpb.ProgressResponse{Level: n.level, Ready: !n.unready}
				}
				servers = append(servers, s)
			}
			level, err := firstLevel(servers, said)
			if level != c.level || (err == nil) != (c.level != 0) {
				t.Errorf("level %d and %v, want %d", level, err, c.level)
			}
			var successor raft.ServerID
			if s := successorAfter(err); s != nil {
				successor = s.ID
			}
			if successor != c.successor {
				t.Errorf("the lead goes to %q, want %q", successor, c.successor)
			}
		})
	}
}

// stoppedOldCluster is three stopped nodes that have one instance in data of level 4.
func stoppedOldCluster(t *testing.T) *testCluster {
	c := startCluster(t, 3, nil)
	if _, err := c.nodes[0].Propose(t.Context(), instance(0)); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Second) // each node records that it has served
	for i, n := range c.nodes {
		c.stop(i)
		n.storedLevel = 4
	}
	return c
}

// wantServing waits for the running nodes, and fails as soon as one serves below the level.
func wantServing(c *testCluster, level uint32) {
	c.t.Helper()
	eventually(c.t, 20*time.Second, "all nodes are ready", func() (err error) {
		for _, n := range c.up() {
			if n.Condition().Serves() && n.fsm.FeatureLevel() != level {
				c.t.Fatalf("%s serves at level %d, want %d", n.ID(), n.fsm.FeatureLevel(), level)
			}
			err = errors.Join(err, n.Ready())
		}
		return err
	})
}

func TestMinLevel_ANewClusterBeginsAtTheLevelThatAllKnow(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 3, nil)
		c.nodes[1].opts.Level = command.MinServingLevel + 1
		for i := range c.nodes {
			c.start(i)
		}
		wantServing(c, command.MinServingLevel+1)
	})
}

func TestMinLevel_AMajorityRaisesOldDataAndOneNodeDoesNotServeIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := stoppedOldCluster(t)
		first := c.start(0)
		neverServe(t, fmt.Sprint("below feature level ", command.MinServingLevel), first)
		if _, err := first.Propose(t.Context(), instance(1)); !errors.Is(err, registry.ErrNotReady) {
			t.Errorf("a write below the level: %v", err)
		}

		c.start(1)
		wantServing(c, command.MinServingLevel)
		c.start(2)
		wantServing(c, command.MinServingLevel)
		for _, n := range c.nodes {
			if n.fsm.count() != 1 || n.fsm.times(instance(0)) != 1 {
				t.Errorf("%s has %d instances, and the old one %d times", n.ID(), n.fsm.count(), n.fsm.times(instance(0)))
			}
		}
	})
}

// The configuration learns the new addresses only from a leader that has raised the level.
func TestMinLevel_OldDataOpensAtNewAddresses(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := stoppedOldCluster(t)
		join := []string{network.FreeAddress(), network.FreeAddress(), network.FreeAddress()}
		for i, n := range c.nodes {
			n.opts.PeerAddr = join[i]
			n.opts.Join = join
			c.start(i)
		}
		wantServing(c, featureLevel)
	})
}

func TestOptions_RefuseALevelThatIsNotServed(t *testing.T) {
	o := DefaultOptions()
	o.Level = command.MinServingLevel - 1
	if err := o.Validate(); err == nil || !strings.Contains(err.Error(), "feature level 23") {
		t.Errorf("got %v", err)
	}
}
