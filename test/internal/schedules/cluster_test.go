package schedules

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/test/wait"
)

const size = 3

// process is one run of a node, from its start to its stop or kill.
type process struct {
	*raftnode.Node
	state    *replica
	log      raft.LogStore
	listener net.Listener
	unplug   context.CancelFunc // resets the connections that it dialled, and refuses further ones
	stopped  chan struct{}      // nil until it is told to stop
}

// replica is the real state machine. It counts the snapshots that a leader sends it.
type replica struct {
	*fsm.FSM
	started  atomic.Bool
	installs *atomic.Int64
}

func (r *replica) Restore(from io.ReadCloser) error {
	if r.started.Load() {
		r.installs.Add(1)
	}
	return r.FSM.Restore(from)
}

// member is a node across its restarts.
type member struct {
	opts    raftnode.Options
	running atomic.Pointer[process] // nil while it is down
}

// cluster is three nodes with real disks. Only the test's goroutine may call its methods.
type cluster struct {
	t        *testing.T
	network  *network
	members  [size]member
	stopping sync.WaitGroup
	installs atomic.Int64
}

// startCluster forms a cluster at the highest feature level. All timeouts keep their defaults.
func startCluster(t *testing.T, s setup) *cluster {
	c := &cluster{t: t, network: newNetwork(s.latency)}
	dir := t.TempDir()
	var join []string
	for range size {
		join = append(join, c.network.wires.FreeAddress())
	}
	for i := range c.members {
		o := raftnode.DefaultOptions()
		o.NodeID = fmt.Sprintf("n%d", i+1)
		o.DataDir, o.LogStore, o.MinFreeWrites, o.MinFreeLead = filepath.Join(dir, o.NodeID), s.store, 0, 0
		o.PeerAddr, o.Join, o.BootstrapExpect, o.Secret = join[i], join, size, []byte("a-secret-of-the-test")
		o.SnapshotInterval, o.SnapshotEntries, o.TrailingLogs = s.snapshotInterval, s.snapshotEntries, s.trailingLogs
		o.Level, o.Log = fsm.Level, hclog.NewNullLogger()
		if *nodeLogs {
			o.Log = hclog.New(&hclog.LoggerOptions{Name: o.NodeID, Level: hclog.Debug, Output: t.Output(), TimeFormat: clockFormat})
		}
		o.Fatal = func(code int, err error) { t.Errorf("%s exits with %d: %v", o.NodeID, code, err) }
		c.members[i].opts = o
	}
	t.Cleanup(c.close)
	c.startAll()
	c.waitReady()
	if _, err := c.members[0].running.Load().Propose(t.Context(), command.FeatureLevel{Level: fsm.Level}); err != nil {
		t.Fatalf("raise the feature level: %v", err)
	}
	return c
}

// startAll starts the nodes that are down, and those that are stopping once they have stopped.
func (c *cluster) startAll() {
	for i := range c.members {
		m := &c.members[i]
		if p := m.running.Load(); p != nil && p.stopped != nil {
			<-p.stopped
		}
		if m.running.Load() == nil {
			c.start(m)
		}
	}
}

func (c *cluster) start(m *member) {
	o := m.opts
	state := fsm.New(fsm.Options{Logger: o.Log, Fatal: func(err error) { o.Fatal(raftnode.ExitState, err) }})
	alive, unplug := context.WithCancel(context.Background())
	p := &process{state: &replica{FSM: state, installs: &c.installs}, unplug: unplug}
	o.Listen = func(address string) (l net.Listener, err error) {
		p.listener, err = c.network.wires.Listen(address)
		return p.listener, err
	}
	o.Dial = func(ctx context.Context, to string) (net.Conn, error) {
		return c.network.dial(ctx, alive, route{o.PeerAddr, to})
	}
	o.Disk = func(log raft.LogStore) raft.LogStore { p.log = log; return log }
	var err error
	if p.Node, err = raftnode.Open(o, p.state); err != nil {
		state.Close()
		c.t.Fatalf("open %s: %v", o.NodeID, err)
	}
	err = p.Start(context.Background())
	p.state.started.Store(true)
	m.running.Store(p)
	if err != nil {
		c.t.Fatalf("start %s: %v", o.NodeID, err)
	}
}

// stop begins an orderly stop, and does not wait for it. The node takes writes until it has ended.
func (c *cluster) stop(m *member) {
	p := m.running.Load()
	if p == nil || p.stopped != nil {
		return
	}
	p.stopped = make(chan struct{})
	c.stopping.Go(func() {
		defer close(p.stopped)
		ctx, cancel := context.WithTimeout(context.Background(), wait.Patience)
		defer cancel()
		if err := p.Stop(ctx); err != nil {
			c.t.Errorf("stop %s: %v", p.ID(), err)
		}
		p.state.Close()
		m.running.CompareAndSwap(p, nil)
	})
}

// kill ends a node without a handover or a last snapshot. Goroutines cannot be killed, so the process is
// unplugged and stopped, and the next one starts from a copy of the files as they are now.
func (c *cluster) kill(m *member) {
	synctest.Wait() // nothing writes to the files now
	p := m.running.Load()
	if p == nil {
		return
	}
	image := c.t.TempDir()
	if err := os.CopyFS(image, os.DirFS(m.opts.DataDir)); err != nil {
		c.t.Fatal(err)
	}
	m.opts.DataDir = image
	p.unplug()
	p.listener.Close()
	c.network.reset(func(r route) bool { return r.from == m.opts.PeerAddr || r.to == m.opts.PeerAddr })
	c.stop(m)
	m.running.Store(nil)
}

func (c *cluster) close() {
	for i := range c.members {
		c.stop(&c.members[i])
	}
	c.stopping.Wait()
	c.network.close()
}

// leader is the node that leads the highest term, and that term; the first node and 0 if none leads.
func (c *cluster) leader() (leader int, term uint64) {
	for i := range c.members {
		if p := c.members[i].running.Load(); p != nil {
			if _, t, self := p.Leader(); self && t > term {
				leader, term = i, t
			}
		}
	}
	return leader, term
}

// recovery is how long a mended cluster may take until all nodes are ready and follow one leader.
const recovery = 10 * time.Second

func (c *cluster) waitReady() {
	c.t.Helper()
	wait.Within(c.t, recovery, "ready cluster", func() bool {
		_, term := c.leader()
		for i := range c.members {
			p := c.members[i].running.Load()
			if id, t, _ := p.Leader(); id == "" || t != term || p.Ready() != nil {
				return false
			}
		}
		return true
	}, c.describe)
}

func (c *cluster) describe() (text string) {
	for i := range c.members {
		p := c.members[i].running.Load()
		text += fmt.Sprintf("%+v, not ready: %v\n", p.Status(), p.Ready())
	}
	return text
}
