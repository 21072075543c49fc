package raftnode

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testNode is one member of a test cluster: a node that can be stopped and started.
type testNode struct {
	*Node
	fsm  *testFSM
	opts Options
	up   bool

	storedLevel uint32 // see testFSM
}

// testCluster is a cluster with stores on disk, connections in memory and the default timeouts. Tests
// run it inside synctest.Test, where waiting costs nothing and a busy machine causes no election.
// There a goroutine that waits for a mutex stops the clock, so hold none across a wait.
type testCluster struct {
	t     testing.TB
	nodes []*testNode
	mu    sync.Mutex
	fatal []string
	links *links
}

// newTestCluster makes the options of n nodes and starts none.
func newTestCluster(t testing.TB, n int, change func(i int, o *Options)) *testCluster {
	t.Helper()
	c := &testCluster{t: t, links: newLinks()}
	dir := t.TempDir()
	var join []string
	for range n {
		join = append(join, network.FreeAddress())
	}
	for i := range n {
		o := DefaultOptions()
		o.Unchanged = func(command.Register) (command.Result, bool) { return command.Result{}, false }
		o.OnBeats = func(context.Context, liveness.BeatBatch) (liveness.BeatAnswer, error) {
			return liveness.BeatAnswer{}, registry.ErrNotLeader
		}
		o.NodeID, o.DataDir = fmt.Sprintf("n%d", i+1), filepath.Join(dir, fmt.Sprintf("n%d", i+1))
		o.PeerAddr, o.BootstrapExpect = join[i], n
		o.Listen, o.Dial = network.Listen, c.links.dialer(o.PeerAddr)
		o.MinFreeWrites, o.MinFreeLead = 0, 0
		o.Log = hclog.NewNullLogger()
		if testing.Verbose() {
			o.Log = hclog.New(&hclog.LoggerOptions{Name: o.NodeID, Level: hclog.Info})
		}
		o.Fatal = func(code int, err error) {
			c.mu.Lock()
			c.fatal = append(c.fatal, fmt.Sprintf("%s: exit %d: %v", o.NodeID, code, err))
			c.mu.Unlock()
		}
		if n > 1 {
			o.Join, o.Secret = join, []byte("a-secret-of-the-test")
		}
		if change != nil {
			change(i, &o)
		}
		c.nodes = append(c.nodes, &testNode{opts: o})
	}
	t.Cleanup(c.close)
	return c
}

// startCluster starts n nodes and waits until all are ready.
func startCluster(t testing.TB, n int, change func(i int, o *Options)) *testCluster {
	t.Helper()
	c := newTestCluster(t, n, change)
	c.form()
	return c
}

// form starts all nodes of a new cluster and waits for it.
func (c *testCluster) form() {
	c.t.Helper()
	for i := range c.nodes {
		c.start(i)
	}
	c.waitFormed()
}

// waitFormed waits until all nodes are ready, and until the leader has written what it writes
// by itself: no log grows then without the test.
func (c *testCluster) waitFormed() {
	c.t.Helper()
	c.waitReady()
	eventually(c.t, wait.Patience, "the cluster's id and members are known to all", func() error {
		for _, n := range c.nodes {
			if n.identity.Cluster() == "" {
				return fmt.Errorf("not to %s", n.opts.NodeID)
			}
			if len(n.fsm.Members()) == 0 {
				return fmt.Errorf("%s has no member records", n.opts.NodeID)
			}
		}
		return nil
	})
}

func (c *testCluster) start(i int) *testNode {
	c.t.Helper()
	return c.run(c.open(i))
}

func (c *testCluster) open(i int) *testNode {
	c.t.Helper()
	n := c.nodes[i]
	n.fsm = newTestFSM()
	n.fsm.storedLevel = n.storedLevel
	var err error
	if n.Node, err = Open(n.opts, n.fsm); err != nil {
		c.t.Fatalf("open %s: %v", n.opts.NodeID, err)
	}
	n.up = true
	return n
}

func (c *testCluster) run(n *testNode) *testNode {
	c.t.Helper()
	if err := n.Start(context.Background()); err != nil {
		c.t.Fatalf("start %s: %v", n.opts.NodeID, err)
	}
	return n
}

func (c *testCluster) stop(i int) {
	c.t.Helper()
	n := c.nodes[i]
	if !n.up {
		return
	}
	n.up = false
	ctx, cancel := context.WithTimeout(context.Background(), wait.Patience)
	defer cancel()
	if err := n.Stop(ctx); err != nil {
		c.t.Errorf("stop %s: %v", n.opts.NodeID, err)
		pprof.Lookup("goroutine").WriteTo(os.Stderr, 2)
	}
}

// close stops all nodes together, and fails the test if one wanted to exit.
func (c *testCluster) close() {
	var group sync.WaitGroup
	for i := range c.nodes {
		group.Go(func() { c.stop(i) })
	}
	group.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.fatal {
		c.t.Errorf("fatal: %s", f)
	}
}

// up are the nodes that run.
func (c *testCluster) up() []*testNode {
	var nodes []*testNode
	for _, n := range c.nodes {
		if n.up {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func (c *testCluster) waitReady() {
	c.t.Helper()
	eventually(c.t, 30*time.Second, "all nodes ready", func() error {
		for _, n := range c.up() {
			if err := n.Ready(); err != nil {
				return fmt.Errorf("%s: %w: %+v", n.opts.NodeID, err, n.Status())
			}
		}
		return nil
	})
}

// leader is the number of the node that leads.
func (c *testCluster) leader() int {
	c.t.Helper()
	leader := -1
	eventually(c.t, wait.Patience, "a leader", func() error {
		for i, n := range c.nodes {
			if !n.up {
				continue
			}
			if _, _, self := n.Leader(); self {
				leader = i
				return nil
			}
		}
		return fmt.Errorf("no node leads")
	})
	return leader
}

// follower is a node that runs, does not lead and knows the leader.
func (c *testCluster) follower() int {
	c.t.Helper()
	leader := c.leader()
	follower := -1
	eventually(c.t, wait.Patience, "a follower", func() error {
		for i, n := range c.nodes {
			if id, _, _ := n.statusLeader(); n.up && i != leader && id == c.nodes[leader].opts.NodeID {
				follower = i
				return nil
			}
		}
		return fmt.Errorf("no node follows %d", leader)
	})
	return follower
}

func (n *testNode) statusLeader() (string, uint64, bool) {
	if !n.up {
		return "", 0, false
	}
	return n.Leader()
}

// eventually waits until cond has no error, and tells the last one if that takes too long.
func eventually(t testing.TB, within time.Duration, what string, cond func() error) {
	t.Helper()
	var err error
	wait.Within(t, within, what, func() bool { err = cond(); return err == nil }, func() string { return fmt.Sprint(err) })
}

// instance is a registration like those of clients.
func instance(i int) command.Register {
	return command.Register{
		Service: registry.NewServiceKey("public", "", "svc"),
		Spec: registry.Spec{
			Address: registry.Address{Cluster: "DEFAULT", IP: fmt.Sprintf("10.0.%d.%d", i/250, i%250), Port: 8080},
			Weight:  1, Enabled: true, Healthy: true, Ephemeral: true,
		},
	}
}
