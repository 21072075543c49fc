// Package cluster runs clusters of whole nodes in one process, over real loopback TCP,
// with links between them that can drop, reset, delay and slow down bytes in each
// direction on its own. It is for tests only.
//
// Inside memnet.Test a cluster runs in virtual time: its connections are in memory, its disks are real, and
// its election timeout is the default. Work takes no time there, except that a link takes a millisecond.
// Each node has its peer port on a host of its own, 127.0.1.N, and can be killed.
package cluster

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/retry"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// Cluster is a number of nodes and the links between them. Its methods are for the test's
// goroutine, except where they say otherwise.
type Cluster struct {
	t     testing.TB
	dir   string
	nodes []*Member
	size  int // of the cluster when it formed
	first int // the index of its first node
	wires wires
	// broken has the links with a fault, as pairs of indexes.
	broken sync.Map
	killed sync.WaitGroup // what is left of killed nodes
	faults atomic.Uint64  // starts, stops and link changes so far

	election  time.Duration   // the election timeout of its nodes
	transport *http.Transport // of the test's own requests
}

// Member is one node of a Cluster, running or not.
type Member struct {
	c     *Cluster
	index int
	ID    string
	Dir   string
	Peer  string // the advertised peer address, the same across restarts
	Node  *server.Node
	HTTP  string // base URL while running
	tweak func(*server.Options)
	held  bool // its feature level is held
	// unplug keeps the present start from dialling.
	unplug context.CancelFunc

	raft    atomic.Pointer[raftnode.Node] // of the last start, for other goroutines than the test's
	retries *retry.Policy
}

func start(t testing.TB, n int, election time.Duration, tweak func(*server.Options)) *Cluster {
	t.Helper()
	watchLeaks(t)
	return form(t, 0, n, election, tweak)
}

// StartNeighbour starts a second cluster, whose ids and hosts follow those of c. It needs virtual time, and c cannot grow afterwards.
// The check for leaks of c covers both.
func (c *Cluster) StartNeighbour(n int, tweak func(*server.Options)) *Cluster {
	c.t.Helper()
	if !virtual() {
		c.t.Fatal("StartNeighbour needs memnet.Test")
	}
	return form(c.t, c.first+len(c.nodes), n, c.election, tweak)
}

func form(t testing.TB, first, n int, election time.Duration, tweak func(*server.Options)) *Cluster {
	t.Helper()
	if virtual() {
		election = server.DefaultOptions().ElectionTimeout
	}
	c := &Cluster{t: t, dir: scratch(t), election: election, transport: &http.Transport{DialContext: sockets.Dial, MaxIdleConnsPerHost: 64}}
	c.first, c.size, c.wires = first, n, newWires(n)
	for range n {
		c.newMember(tweak)
	}
	if err := os.WriteFile(filepath.Join(c.dir, "secret"), []byte("a secret for tests only"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Stop)
	for _, m := range c.nodes {
		m.Start()
	}
	c.WaitReady()
	held := slices.ContainsFunc(c.nodes, func(m *Member) bool { return m.held })
	c.Until("cluster id, member records and the decision on logins, the last entries of a cluster's formation", func() bool {
		return !slices.ContainsFunc(c.nodes, func(m *Member) bool {
			state := m.Node.State()
			complete := len(state.Members()) >= n && state.AuthMode() != account.AuthUnset
			return m.Node.Raft().Status().ClusterID == "" || !held && !complete
		})
	})
	for _, m := range c.nodes {
		m.retries.Settle()
	}
	return c
}

// Add starts one more node, which joins the cluster. It does not wait for that. In real time, links
// to and from the node cannot have faults.
func (c *Cluster) Add() *Member {
	c.t.Helper()
	m := c.newMember(c.nodes[0].tweak)
	m.Start()
	return m
}

func (c *Cluster) newMember(tweak func(*server.Options)) *Member {
	index := c.first + len(c.nodes)
	id := fmt.Sprintf("n%d", index+1)
	m := &Member{c: c, index: index, ID: id, Dir: filepath.Join(c.dir, id), tweak: tweak}
	m.retries = retry.New(observed{m})
	m.Move()
	c.nodes = append(c.nodes, m)
	return m
}

// Move gives a stopped node a new peer address.
func (m *Member) Move() {
	m.Peer = m.c.wires.place(m.index, freeport.FreeAddress(m.c.t))
}

// Members are all nodes.
func (c *Cluster) Members() []*Member { return c.nodes }

// Running are the nodes that run.
func (c *Cluster) Running() []*Member {
	var up []*Member
	for _, m := range c.nodes {
		if m.Node != nil {
			up = append(up, m)
		}
	}
	return up
}

// WaitReady waits until all running nodes are ready.
func (c *Cluster) WaitReady() {
	c.t.Helper()
	if c.election == calmElection {
		c.Until("Raft on all running nodes", c.hurryElection)
	}
	c.Until("all running nodes ready", func() bool {
		for _, m := range c.Running() {
			if m.Node.Started() != nil {
				return false
			}
		}
		return true
	})
}

// Until polls cond and fails the test, with the state of every node, when it stays false.
func (c *Cluster) Until(what string, cond func() bool) {
	c.t.Helper()
	wait.Until(c.t, what, cond, c.dump)
}

func (c *Cluster) dump() string {
	text := ""
	for _, m := range c.nodes {
		if m.Node == nil {
			text += m.ID + " is stopped\n"
			continue
		}
		text += fmt.Sprintf("%s ready=%v applied=%d %+v\n", m.ID, m.Node.Raft().Ready(), m.Node.State().Applied(), m.Node.Raft().Status())
	}
	return text
}

// Link sets the fault of the direction from one node to another.
func (c *Cluster) Link(from, to *Member, f Fault) {
	c.faults.Add(1)
	if pair := [2]int{from.index, to.index}; f == (Fault{}) {
		c.broken.Delete(pair)
	} else {
		c.broken.Store(pair, f)
	}
	c.wires.set(from.index, to.index, f)
}

// Isolate sets the same fault on every link to and from a node.
func (c *Cluster) Isolate(m *Member, f Fault) {
	for _, o := range c.nodes {
		if o != m {
			c.Link(m, o, f)
			c.Link(o, m, f)
		}
	}
}

// Heal lets all links pass.
func (c *Cluster) Heal() {
	for _, m := range c.nodes {
		c.Isolate(m, Fault{})
	}
}

// Stop stops all nodes and waits for what carried bytes between them. The end of the test
// does so too.
func (c *Cluster) Stop() {
	for _, m := range c.Running() {
		m.Stop()
	}
	c.killed.Wait()
	c.wires.close()
	c.transport.CloseIdleConnections()
}

// Start starts the node on its own data directory.
func (m *Member) Start() {
	m.c.t.Helper()
	o := server.DefaultOptions()
	o.NodeID, o.DataDir, o.Advertise = m.ID, m.Dir, m.Peer
	o.PeerAddr, o.HTTPAddr = m.Peer, "127.0.0.1:0"
	o.ElectionTimeout = m.c.election
	o.Stdout = io.Discard
	o.Logger = hclog.New(&hclog.LoggerOptions{Name: m.ID, Level: hclog.Warn, Output: testWriter{m.c.t}})
	if len(m.c.nodes) > 1 {
		o.BootstrapExpect = m.c.size
		for _, other := range m.c.nodes {
			o.Join = append(o.Join, other.Peer)
		}
		o.ClusterSecretFile = filepath.Join(m.c.dir, "secret")
	}
	o.ListenPeer = func(address string) (net.Listener, error) { return sockets.Listen("tcp", address) }
	unplugged, unplug := context.WithCancel(context.Background())
	m.unplug = unplug
	o.DialPeer = func(ctx context.Context, address string) (net.Conn, error) { return m.dial(ctx, unplugged, address) }
	o.Fatal = func(code int) { m.c.t.Errorf("%s wanted to exit with %d", m.ID, code) }
	if m.tweak != nil {
		m.tweak(&o)
	}
	m.held = o.MaxFeatureLevel != 0
	fatal := o.Fatal
	o.Fatal = func(code int) {
		if unplugged.Err() == nil {
			fatal(code)
		}
	}
	node, err := server.New(o)
	if err != nil {
		m.c.t.Fatalf("%s: %v", m.ID, err)
	}
	m.Node = node
	m.c.faults.Add(1)
	if err := node.Start(context.Background()); err != nil {
		m.c.t.Fatalf("%s: %v", m.ID, err)
	}
	m.raft.Store(node.Raft())
	m.HTTP = "http://" + node.HTTPAddr()
}

// Stop stops the node gracefully.
func (m *Member) Stop() {
	m.c.t.Helper()
	if m.Node == nil {
		return
	}
	m.c.faults.Add(1)
	ctx, cancel := context.WithTimeout(context.Background(), wait.Patience)
	defer cancel()
	if err := m.Node.Stop(ctx); err != nil {
		m.c.t.Errorf("stop %s: %v", m.ID, err)
	}
	m.Node = nil
}

// Wipe removes the data of a stopped node.
func (m *Member) Wipe() {
	if err := os.RemoveAll(m.Dir); err != nil {
		m.c.t.Fatal(err)
	}
}

// dial goes through the links to the node that the address belongs to, unless this node has been killed.
func (m *Member) dial(ctx, unplugged context.Context, address string) (net.Conn, error) {
	conn, err := m.c.wires.dial(ctx, m.index, address)
	if err == nil && unplugged.Err() != nil {
		conn.Close()
		return nil, net.ErrClosed
	}
	return conn, err
}

// testWriter hands log lines to the test.
type testWriter struct{ t testing.TB }

func (w testWriter) Write(b []byte) (int, error) {
	w.t.Helper()
	w.t.Logf("%s", b)
	return len(b), nil
}
