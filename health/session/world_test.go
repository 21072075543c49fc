package session

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// world stands for the cluster beside the package: one replicated state that all nodes see at
// once, and links that can be cut.
type world struct {
	t *testing.T

	mu       sync.Mutex
	sessions map[string]*registry.Session
	index    uint64
	term     uint64
	leader   string
	nodes    map[string]*node
	log      []logged
	replaced map[string]bool // by session
	// challenges are open until a test removes them.
	challenges []registry.Challenge
	// verifying runs without the lock while leadership is proven; proposeErr refuses commands.
	verifying  func()
	proposeErr error
}

// logged is an applied command with the time of its application.
type logged struct {
	at      time.Time
	command command.Command
}

// node is one node's view: State, Cluster and Connections of its Manager.
type node struct {
	sheds, stops, subscribers atomic.Int32
	*world
	id      string
	epoch   uint64
	manager *Manager
	reg     *prometheus.Registry
	pauses  atomic.Int64

	// cut keeps the node's renewals from the leader; blind is when other nodes cannot be asked.
	cut, blind bool
	ready      bool
	exceptions []string
	fences     []time.Time // of each change, on first

	endRun, endLead context.CancelFunc
	ran, led        chan struct{}
}

// inWorld runs a test in virtual time with n1 leading and n2, n3 following.
func inWorld(t *testing.T, test func(w *world, n1, n2, n3 *node)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, sessions: make(map[string]*registry.Session), nodes: make(map[string]*node), replaced: map[string]bool{}}
		n1, n2, n3 := w.start("n1", 1), w.start("n2", 1), w.start("n3", 1)
		defer w.stop()
		w.elect("n1")
		test(w, n1, n2, n3)
	})
}

func (w *world) start(id string, epoch uint64, change ...func(*Options)) *node {
	w.t.Helper()
	n := &node{world: w, id: id, epoch: epoch, ran: make(chan struct{}), reg: prometheus.NewRegistry(), ready: true}
	o := DefaultOptions()
	o.Node, o.Epoch, o.State, o.Cluster, o.Connections, o.Registerer = id, epoch, n, n, n, n.reg
	began := time.Now()
	o.Now = func() time.Duration { return time.Since(began) + time.Duration(n.pauses.Load()) }
	o.Ready = func() bool { n.mu.Lock(); defer n.mu.Unlock(); return n.ready }
	for _, c := range change {
		c(&o)
	}
	m, err := New(o)
	if err != nil {
		w.t.Fatal(err)
	}
	n.manager = m
	ctx, cancel := context.WithCancel(context.Background())
	n.endRun = cancel
	w.with(func() { w.nodes[id] = n })
	go func() { defer close(n.ran); _ = m.Run(ctx) }()
	return n
}

func (w *world) with(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

// elect makes a node the leader of the next term; whoever led is deposed before.
func (w *world) elect(id string) {
	w.depose()
	var n *node
	var term uint64
	w.with(func() { w.term++; w.leader = id; n, term = w.nodes[id], w.term })
	ctx, cancel := context.WithCancel(context.Background())
	n.endLead, n.led = cancel, make(chan struct{})
	go func() { defer close(n.led); n.manager.Lead(ctx, term) }()
}

func (w *world) depose() {
	var n *node
	w.with(func() { n, w.leader = w.nodes[w.leader], "" })
	if n != nil {
		n.endLead()
		<-n.led
	}
}

// die ends a node's process; its sessions stay.
func (w *world) die(n *node) {
	w.with(func() { delete(w.nodes, n.id) })
	n.endRun()
	<-n.ran
}

func (w *world) stop() {
	w.depose()
	for _, n := range w.nodes {
		n.endRun()
		<-n.ran
	}
}

// publish makes sessions of a node, named by prefix and number.
func (w *world) publish(n *node, count int) (ids []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range count {
		w.index++
		id := fmt.Sprintf("%s-%d-%d-%d", n.id, n.epoch, w.index, i)
		w.sessions[id] = &registry.Session{
			SessionInfo: registry.SessionInfo{ID: id, Node: n.id, Epoch: n.epoch}, Published: w.index,
		}
		ids = append(ids, id)
	}
	return ids
}

// left is the number of sessions of a start.
func (w *world) left(n *node) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	left := 0
	for _, s := range w.sessions {
		if s.Node == n.id && s.Epoch == n.epoch {
			left++
		}
	}
	return left
}

// goneAfter waits until a start has no sessions and returns how long that took, limit at most.
func (w *world) goneAfter(n *node, limit time.Duration) time.Duration {
	began := time.Now()
	for w.left(n) > 0 && time.Since(began) < limit {
		time.Sleep(50 * time.Millisecond)
	}
	return time.Since(began)
}

func (w *world) SessionNodes() (nodes []registry.SessionNode) {
	w.mu.Lock()
	defer w.mu.Unlock()
	count := make(map[start]int)
	for _, s := range w.sessions {
		count[start{s.Node, s.Epoch}]++
	}
	for key, sessions := range count {
		nodes = append(nodes, registry.SessionNode{Node: key.node, Epoch: key.epoch, Sessions: sessions})
	}
	return nodes
}

func (w *world) SessionsOf(id string, epoch uint64, limit int) (refs []registry.SessionRef) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, s := range w.sessions {
		if s.Node == id && s.Epoch == epoch && len(refs) < limit {
			refs = append(refs, registry.SessionRef{ID: s.ID, Published: s.Published})
		}
	}
	return refs
}

func (w *world) Session(id string) (*registry.Session, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s, found := w.sessions[id]
	return s, found
}

func (w *world) Replaced(id string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sessions[id] != nil && w.replaced[id]
}

func (w *world) apply(term uint64, c command.Command) (res command.Result) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.index++
	res.Index = w.index
	w.log = append(w.log, logged{time.Now(), c})
	switch c := c.(type) {
	case command.SessionClose:
		for _, ref := range c.Items {
			if s := w.sessions[ref.ID]; c.Term != term || s == nil || s.Published > ref.Published {
				res.Skipped++
			} else {
				delete(w.sessions, ref.ID)
			}
		}
	case command.SessionCloseEpochs:
		for id, s := range w.sessions {
			if s.Node == c.Node && s.Epoch != c.Epoch {
				delete(w.sessions, id)
			}
		}
	}
	return res
}

func (w *world) commands() []logged {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.log)
}

func (n *node) VerifyLeader(context.Context) error {
	n.mu.Lock()
	during := n.verifying
	n.mu.Unlock()
	if during != nil {
		during()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.leader != n.id {
		return registry.ErrNotLeader
	}
	return nil
}

func (n *node) Propose(_ context.Context, c command.Command) (command.Result, error) {
	n.mu.Lock()
	err, term := n.proposeErr, n.term
	n.mu.Unlock()
	if err != nil {
		return command.Result{}, err
	}
	return n.apply(term, c), nil
}

func (n *node) ProposeAsLeader(ctx context.Context, term uint64, c command.Command) (command.Result, error) {
	n.mu.Lock()
	leads := n.leader == n.id && n.term == term
	n.mu.Unlock()
	if !leads {
		return command.Result{}, registry.ErrNotLeader
	}
	return n.Propose(ctx, c)
}

func (n *node) RenewSessions(_ context.Context, r liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) {
	n.mu.Lock()
	leader, cut := n.nodes[n.leader], n.cut
	n.mu.Unlock()
	if leader == nil || cut {
		return liveness.SessionRenewalAnswer{}, registry.ErrNoLeader
	}
	return leader.manager.HandleRenewal(r)
}

func (n *node) LeaderKnown(context.Context) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.leader != "" && n.leader != n.id && !n.blind
}

func (n *node) Exceptions() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.exceptions)
}

func (n *node) Fence(bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.fences = append(n.fences, time.Now())
}

func (n *node) Shed() { n.sheds.Add(1) }

func (n *node) StopShedding() { n.stops.Add(1) }

func (n *node) Connected() int { return n.left(n) + int(n.subscribers.Load()) }

// fenceTimes are when the fence went up and down, in turn.
func (n *node) fenceTimes() []time.Time {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.fences)
}

// pause makes the node's clock jump, as if the process had stood still.
func (n *node) pause(d time.Duration) { n.pauses.Add(int64(d)) }

// metric is the value of a counter or gauge, with the value of its label if it has one.
func (n *node) metric(name, label string) float64 {
	n.t.Helper()
	families, err := n.reg.Gather()
	if err != nil {
		n.t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == name && (label == "" || m.GetLabel()[0].GetValue() == label) {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	n.t.Fatalf("no metric %s %s", name, label)
	return 0
}
