// Package raftnode runs one member of the cluster: Raft with its stores and transport,
// the peer port, the forming of a cluster and the joining of nodes, leadership and the
// work that only a leader does, and the way of a command into the log from any node.
//
// It decides nothing about the registry's state: commands are packed into entries
// here and applied by the FSM that it is given. No other package but fsm sees Raft.
//
// A Node is opened, started, and stopped in two steps: PrepareStop hands leadership
// over while the node still forwards, Stop ends the rest. Every goroutine belongs to
// the Node's group and ends with Stop; those of a leader's term belong to the term and
// end before the next one begins.
//
// This package and those below it are no API: any release may change them.
package raftnode

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/bootstrap"
	"github.com/rollcall-io/rollcall/raftnode/failover"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/internal/clocks"
	"github.com/rollcall-io/rollcall/raftnode/internal/hints"
	"github.com/rollcall-io/rollcall/raftnode/internal/resume"
	"github.com/rollcall-io/rollcall/raftnode/internal/succession"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/membership"
	"github.com/rollcall-io/rollcall/raftnode/mux"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
	"github.com/rollcall-io/rollcall/raftnode/readindex"
	"github.com/rollcall-io/rollcall/raftnode/readiness"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/raftnode/transport"
	"github.com/rollcall-io/rollcall/raftnode/visibility"
)

// Node is one member. Its methods are safe for concurrent use.
type Node struct {
	opts     Options
	fsm      FSM
	position logPosition
	log      hclog.Logger
	m        *metrics
	faults   *faults
	local    *member.Local
	clock    *clocks.Keeper

	store      *store.Store
	identity   *identity.Keeper
	guard      *succession.Guard
	lastRun    *resume.Keeper
	callers    bootstrap.Callers
	hints      hints.Table
	mux        *mux.Mux
	peers      *transport.Peers
	observer   *leaderview.Observer
	core       *core
	failover   *failover.Detector
	bootstrap  *bootstrap.Bootstrap
	taken      takenAddrs
	proposer   *proposer.Proposer
	forwarder  *proposer.Forwarder
	router     *proposer.Router
	reader     *readindex.Reader
	visible    *visibility.Tracker
	transfer   *maintenance.Transfer
	disk       *maintenance.DiskSpace
	membership *membership.Manager
	readiness  *readiness.Tracker
	leadership *leadership
	server     *grpc.Server

	ctx      context.Context // of the background goroutines
	cancel   context.CancelFunc
	group    sync.WaitGroup
	stopping atomic.Bool   // PrepareStop was called
	done     chan struct{} // closed by Stop
	stopOnce sync.Once
	stopErr  error
	endedRun atomic.Value // the string of LastRun
}

// Open opens the data directory and the peer port, and decides who this node is. Start
// runs it, Stop closes it, also when it was never started. Errors: all that is wrong
// with the options; store.ErrLocked when another process has the directory; an identity
// that does not fit; a port that is taken.
func Open(opts Options, fsm FSM) (*Node, error) {
	if err := opts.Validate(); err != nil {
		return nil, fmt.Errorf("options: %w", err)
	}
	opts.fillIn()
	n := &Node{
		opts: opts, fsm: fsm, position: logPosition{fsm}, log: opts.Log, m: newMetrics(opts.Metrics), local: &member.Local{}, done: make(chan struct{}),
		faults: &faults{log: opts.Log, end: opts.Fatal, clustered: opts.clustered()},
		clock:  clocks.New(opts.WallClock),
	}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	if err := n.openStore(); err != nil {
		n.cancel()
		return nil, n.faults.advise(err)
	}
	if err := n.openPort(); err != nil {
		n.cancel()
		return nil, errors.Join(err, n.store.Close())
	}
	if err := n.assemble(); err != nil {
		n.cancel()
		return nil, errors.Join(n.faults.advise(err), n.mux.Close(), n.store.Close())
	}
	n.endedRun.Store(n.nameRun())
	return n, nil
}

// openStore opens the stores first: their lock keeps a second process from the
// identity file as well.
func (n *Node) openStore() error {
	s, err := store.Open(store.Options{
		Dir: n.opts.DataDir, Retain: 2, CacheEntries: 256, CacheBytes: n.opts.LogCacheBytes,
		SizeStep: n.opts.TrailingBytes / 256, LockTimeout: 2 * time.Second,
		Backend: n.opts.LogStore, Fatal: n.faults.store, Stopping: n.done,
		Wrap: n.opts.Disk, Observe: n.m.observeStore, Log: n.log.Named("snapshot"),
	})
	if err != nil {
		return err
	}
	n.store = s
	if s.Backend() != n.opts.LogStore {
		n.log.Info("the data directory keeps its log store; rollcall store convert changes it", "store", s.Backend())
	}
	n.identity, err = identity.Open(identity.Options{
		Dir: n.opts.DataDir, NodeID: n.opts.NodeID, Clustered: n.opts.clustered(), Store: s, Log: n.log,
	})
	if err == nil {
		n.guard, err = succession.Open(succession.Options{Dir: n.opts.DataDir, Identity: n.identity, Members: n.local, Join: n.opts.Join, Log: n.log})
	}
	if err != nil {
		return errors.Join(err, s.Close())
	}
	return nil
}

// openPort opens the peer port, unless the node has nothing to guard it with.
func (n *Node) openPort() error {
	id := n.identity.Identity()
	n.local.Node, n.local.Incarnation, n.local.Address = id.Node, id.Incarnation, n.opts.advertised()
	l, err := n.opts.listen()
	if err != nil {
		return err
	}
	if l != nil {
		n.local.Address = withPort(n.local.Address, l.Addr())
	}
	guard := doorkeeper{n.local, n.identity, doorOf(n)}
	n.mux = mux.New(mux.Options{
		Listener: l, Advertise: n.local.Address, Secret: n.opts.Secret, TLS: n.opts.TLS, Reload: n.opts.Reload,
		Self: guard.self, Admit: guard.admits, Dial: n.opts.Dial, Log: n.log.Named("peer"), Refused: n.m.refused,
		Referee: n.guard, Hints: &n.hints, AdmitsOld: n.admitsOld,
		Greeted: func(peer, target mux.Identity) {
			n.guard.Greeted(peer)
			n.callers.Greeted(peer)
			n.identity.Meet(peer, target)
		},
	})
	return nil
}

// assemble builds the parts, each of those before.
func (n *Node) assemble() (err error) {
	o := &n.opts
	n.peers = transport.NewPeers(n.mux)
	n.leadership = newLeadership(n)
	n.observer = leaderview.New(n.local, n.leadership.leads, o.MaxHolders, n.done)
	n.visible = visibility.New(visibility.Options{
		Others: n.local.Others, Wait: o.VisibleWait, Metrics: o.Metrics,
		Dial: func(address string) (visibility.Opener, error) { return n.peers.Client(address) },
	})
	applier := resume.NewFSM(n.fsm, n.position, n.store.Log)
	n.lastRun = resume.Open(resume.Options{
		Dir: o.DataDir, Identity: n.identity, Local: n.local, FSM: applier, State: n.fsm,
		Window: o.StaleRestartWindow, Wall: o.WallClock, Log: n.log,
	})
	n.core = &core{opts: o, fsm: n.fsm, applier: applier, local: n.local, store: n.store, mux: n.mux, visible: n.visible.Committed, log: n.log}
	n.bootstrap, err = bootstrap.New(bootstrap.Options{
		Local: n.local, Observer: n.observer, Peers: n.peers, Store: n.store, Identity: n.identity,
		Expect: o.BootstrapExpect, Join: o.Join, Clustered: o.clustered(), Write: n.core.bootstrap, Log: n.log, Warn: n.faults.warnOnce,
		Listens: o.open(), Callers: &n.callers,
	})
	if err != nil {
		return err
	}
	n.core.fallback = func() []string {
		return append(n.taken.pending(n.local.Servers()), n.bootstrap.FallbackAddrs()...)
	}
	n.transfer = maintenance.NewTransfer(n.local, max(2*o.ElectionTimeout, 5*time.Second), n.faults.stuck)
	n.readiness = readiness.New(readiness.Options{
		Local: n.local, Observer: n.observer, Peers: n.peers, Applied: n.fsm.Applied, Level: n.fsm.FeatureLevel, Warn: n.faults.warnOnce,
		Members: n.fsm.Members, Removed: n.bootstrap.Removed, LoneRestore: n.HoldsLoneRestore, Second: n.halted, Entry: entry{n.bootstrap, n.guard},
		LastRun: n.earlierRun(), Clock: n.clock,
		ElectionTimeout: o.ElectionTimeout, Stopping: n.stopping.Load, Stalled: n.leadership.stalled,
	})
	n.disk = maintenance.NewDiskSpace(maintenance.DiskOptions{
		Dir: o.DataDir, MinWrites: o.MinFreeWrites, MinLead: o.MinFreeLead, FreeSpace: o.FreeSpace, Leads: n.leadership.leads,
		Roomier: n.readiness.Roomier, Writable: n.readiness.Writable, Transfer: n.transfer, Log: n.log, Warn: n.faults.warnOnce,
	})
	n.membership = newMembership(n)
	n.assembleWays()
	assembleFailover(n)
	n.leadership.assemble(n)
	n.server = newServer(n)
	observe(n, o.Metrics)
	return nil
}

// earlierRun is nil for a node that has never been a member.
func (n *Node) earlierRun() readiness.LastRun {
	if n.identity.Cluster() == "" {
		return nil
	}
	return n.lastRun
}

// assembleWays builds the ways of a command into the log, and of a question to the leader.
func (n *Node) assembleWays() {
	o, ways := &n.opts, proposer.NewMetrics(n.opts.Metrics)
	n.proposer = proposer.New(proposer.Options{
		Local: n.local, Wall: n.Now, Stuck: n.transfer.Refused, Moved: n.transfer.Passed, Metrics: ways,
	})
	n.transfer.Busy = n.proposer.Busy
	n.forwarder = proposer.NewForwarder(proposer.ForwarderOptions{
		Local: n.local, Observer: n.observer, Peers: n.peers, Committed: n.core.committed, Metrics: ways,
		Term: func() *peerpb.TermResponse { return readindex.Term(n.local) },
	})
	n.reader = readindex.New(readindex.Options{
		Local: n.local, Observer: n.observer, Peers: n.peers, Term: n.proposer.Term, Leads: n.leadership.leads, Applied: n.fsm.Applied,
		Log: appliedLog{n.store.Log, n.position}, Timeout: o.WriteTimeout, CheckTimeout: o.ElectionTimeout, Metrics: o.Metrics,
	})
	n.router = proposer.NewRouter(n.proposer, n.forwarder, proposer.RouterOptions{
		State: n.fsm, Observer: n.observer, Leads: n.leadership.leads, Verify: n.reader.VerifyLeader, Confirmed: n.reader.Confirmed,
		Full: n.disk.RefusesWrites, Visible: n.visible.Await, VisibleConfig: n.visible.AwaitResponsive, IndexOffset: n.position.Offset,
		BeforeWrite: o.BeforeWrite, Unchanged: o.Unchanged, Gate: o.Gate, WriteTimeout: o.WriteTimeout, Metrics: ways, Tracer: o.Tracer,
	})
	n.core.applier = n.router.Watch(n.core.applier)
}

func newMembership(n *Node) *membership.Manager {
	return membership.New(membership.Options{
		Local: n.local, Observer: n.observer, Peers: n.peers, Mux: n.mux, State: n.fsm,
		Progress: (&server{node: n}).progress, LastProgress: n.readiness.LastProgress,
		Propose: n.ProposeAsLeader, Transfer: n.transfer.Hand, DeadAfter: n.opts.DeadMemberTimeout, Log: n.log,
	})
}

// Membership shows and changes the cluster's members.
func (n *Node) Membership() *membership.Manager { return n.membership }

// assembleFailover builds the failover detector and lets the other members query it.
func assembleFailover(n *Node) {
	n.failover = failover.New(failover.Options{
		ID: n.local.ID(), ElectionTimeout: n.opts.ElectionTimeout, Servers: n.local.Servers,
		Network:  failover.PeerPort{Mux: n.mux, Peers: n.peers},
		Status:   func() failover.Status { return failover.StatusOf(n.local.Raft(), n.store.Hanging() > 0) },
		Campaign: func(ctx context.Context) bool { return Campaign(ctx, n) },
		Log:      n.log, Metrics: n.opts.Metrics,
	})
	handlers := map[string]QueryHandler{failover.Topic: n.failover.Answer, hints.Topic: n.hints.Answer}
	maps.Copy(handlers, n.opts.QueryHandlers)
	n.opts.QueryHandlers = handlers
}

// ID is the node's id, given or made.
func (n *Node) ID() string { return n.local.Node }
