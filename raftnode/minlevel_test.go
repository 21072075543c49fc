package raftnode

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestFirstLevel(t *testing.T) {
	type node struct {
		level                     uint32
		applied                   uint64
		silent, nonVoter, unready bool
	}
	silent := node{silent: true}
	for name, c := range map[string]struct {
		nodes     []node
		isNew     bool
		level     uint32
		successor raft.ServerID
	}{
		"a lone node":                   {nodes: []node{{level: 27}}, level: 27},
		"all respond":                   {nodes: []node{{level: 27}, {level: 26}, {level: 27}}, level: 26},
		"one is held":                   {nodes: []node{{level: 27}, {level: 24}, {level: 27}}, level: 24},
		"one is silent":                 {nodes: []node{{level: 27}, {level: 27}, silent}, level: 24},
		"a founder is silent":           {nodes: []node{{level: 27}, {level: 26}, silent}, isNew: true, level: 26},
		"two founders are silent":       {nodes: []node{{level: 27}, silent, silent}, isNew: true},
		"an older voter lags":           {nodes: []node{{level: 27}, {level: 23, applied: 8}, {level: 23, applied: 9}}, successor: "n3"},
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
					said[s.ID] = &peerpb.ProgressResponse{Level: n.level, Applied: n.applied, Ready: !n.unready}
				}
				servers = append(servers, s)
			}
			level, err := firstLevel(servers, said, c.isNew)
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

func TestMinLevel_ANewClusterDoesNotStayLowForADeadFounder(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 3, nil)
		for i := range c.nodes {
			c.start(i)
		}
		eventually(t, 20*time.Second, "two founders that run Raft", func() error {
			if c.nodes[0].local.Raft() == nil || c.nodes[1].local.Raft() == nil {
				return errors.New("not yet")
			}
			return nil
		})
		c.stop(2)
		if level := c.nodes[0].fsm.FeatureLevel(); level != 1 {
			t.Fatalf("the level was %d before the founder stopped", level)
		}
		wantServing(c, featureLevel)
	})
}

// atMinLevel makes a leader take the level for high enough, as the earlier versions do.
type atMinLevel struct{ FSM }

func (atMinLevel) FeatureLevel() uint32 { return command.MinServingLevel }

// startAsOlder starts a node that tells the others this level, and leads without raising the cluster's.
func (c *testCluster) startAsOlder(i int, level uint32) *testNode {
	n := c.open(i)
	n.Node.opts.Level = level
	n.leadership.state = atMinLevel{n.fsm}
	return c.run(n)
}

func TestMinLevel_AnOlderVoterLeadsUntilItStops(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := stoppedOldCluster(t)
		c.nodes[2].opts.ElectionTimeout = 5 * time.Second // so that it leads only by a transfer
		older := c.startAsOlder(2, command.MinServingLevel-1)
		neverServe(t, "--max-feature-level on n3", c.start(0), c.start(1))
		if !older.local.IsRaftLeader() || older.fsm.FeatureLevel() != 4 {
			t.Fatalf("the older voter leads: %t, at level %d", older.local.IsRaftLeader(), older.fsm.FeatureLevel())
		}
		c.stop(2)
		wantServing(c, command.MinServingLevel)
	})
}

func TestMinLevel_ANodeNamesTheSilentMemberThatAnOlderLeaderWaitsFor(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := stoppedOldCluster(t)
		var log safeBuffer
		c.nodes[1].opts.Log = hclog.New(&hclog.LoggerOptions{Output: &log})
		c.nodes[1].opts.ElectionTimeout = 5 * time.Second
		c.startAsOlder(0, command.MinServingLevel)
		neverServe(t, "no response from n3", c.start(1))
		if !strings.Contains(log.String(), "no response from n3") {
			t.Errorf("its log does not say why it serves nobody:\n%s", log.String())
		}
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
