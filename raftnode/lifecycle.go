package raftnode

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/raftnode/bootstrap"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

// Start runs the node and returns: it may take long until the cluster is formed and the
// node is ready; see Ready. ctx bounds only the start itself. Start once. The error is
// about state that is on disk; what goes wrong later, while the cluster is formed, is told
// to Options.Fatal.
func (n *Node) Start(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("start node: %w", err)
	}
	n.readiness.Started()
	n.group.Go(func() { n.server.Serve(n.mux.RPC()) })
	n.group.Go(func() { n.proposer.Run(n.ctx) })
	n.group.Go(func() { n.forwarder.Run(n.ctx) })
	n.group.Go(func() { n.reader.Run(n.ctx) })
	n.group.Go(func() { n.disk.Run(n.ctx) })
	// State that is there is opened at once, so that what is wrong with it is an error
	// of Start; a cluster may be long in coming.
	if n.bootstrap.Decided() && !n.onTrial() {
		return n.run()
	}
	n.group.Go(func() {
		err := n.enter()
		if errors.Is(err, store.ErrDamaged) {
			n.faults.fatal(ExitDamage, err)
		} else if err != nil && !errors.Is(err, context.Canceled) {
			n.faults.fatal(ExitState, fmt.Errorf("join or form the cluster: %w", err))
		}
	})
	return nil
}

// enter runs Raft once the node has found or formed its cluster. A recovered node whose old cluster
// still works never does.
func (n *Node) enter() error {
	if n.onTrial() {
		if passed, err := n.passTrial(n.ctx); !passed || err != nil {
			return err
		}
	}
	if err := n.bootstrap.Form(n.ctx); err != nil {
		return err
	}
	return n.run()
}

// run runs Raft and what needs it.
func (n *Node) run() error {
	n.bootstrap.Decide()
	if err := n.identity.Persist(); err != nil {
		return err
	}
	if err := n.store.Check(); err != nil {
		return n.faults.advise(err)
	}
	n.store.Guard()
	compaction := maintenance.Compaction{
		Store: n.store, Interval: n.opts.SnapshotInterval, Bytes: n.opts.SnapshotBytes,
		TrailingLogs: n.opts.TrailingLogs, TrailingBytes: n.opts.TrailingBytes, Log: n.log,
	}
	notify, wake := make(chan bool, 16), make(chan struct{}, 1)
	r, err := n.core.start(notify)
	if err != nil {
		return err
	}
	n.group.Go(func() { drain(n.ctx, notify, wake) })
	lone := n.lone()
	if lone { // before any term's work begins, since a campaign would depose this node if it led already
		Campaign(n.ctx, n)
	}
	n.group.Go(func() { n.leadership.run(n.ctx, r, wake) })
	n.group.Go(func() { n.observer.Run(n.ctx, r) })
	n.group.Go(func() { n.failover.Run(n.ctx) })
	n.group.Go(func() { n.hints.Run(n.ctx, n) })
	n.group.Go(func() {
		if lone {
			n.awaitFeatures()
		}
		n.readiness.Run(n.ctx)
	})
	n.group.Go(func() { n.lastRun.Run(n.ctx, n.readiness) })
	n.group.Go(func() { n.salvageIfReplaced(n.ctx) })
	n.group.Go(func() { compaction.Run(n.ctx, r) })
	n.group.Go(func() { n.faults.state(n.bootstrap.KeepClusterID(n.ctx, n.fsm.ClusterID)) })
	n.group.Go(func() { n.keepEncrypted(n.ctx) })
	n.group.Go(func() { n.faults.state(bootstrap.WatchForDuplicate(n.ctx, n.bootstrap)) })
	n.group.Go(func() { doorOf(n).Run(n.ctx, n.mux) })
	n.group.Go(func() { n.bootstrap.Advertise(n.ctx) })
	n.group.Go(func() { n.bootstrap.LookAround(n.ctx) })
	n.group.Go(func() { n.bootstrap.WarnIfAlone(n.ctx) })
	return nil
}

// PrepareStop makes the node not ready, ends its leader work, waits up to 2 s for that, and hands
// leadership over. Afterwards the node still answers and forwards, so that clients can
// be drained; Stop ends it. That nobody takes the leadership, as when all nodes stop
// together, is logged and no error; the error is that of ctx.
func (n *Node) PrepareStop(ctx context.Context) error {
	n.stopping.Store(true)
	n.leadership.stopJobs(ctx)
	defer n.awaitFollowers(ctx)
	voters := 0
	for _, s := range n.local.Servers() {
		if s.Suffrage == raft.Voter {
			voters++
		}
	}
	if voters < 2 || !n.local.IsRaftLeader() {
		return nil
	}
	bounded, cancel := context.WithTimeout(ctx, maintenance.Wait)
	defer cancel()
	if err := handOver(bounded, n.transfer, n.observer); err != nil {
		n.log.Warn("stopping without handing over", "err", err)
	}
	return ctx.Err()
}

// followersWait bounds awaitFollowers.
const followersWait = time.Second

// awaitFollowers waits until no member in contact takes this node for the leader. Such a member still forwards writes
// here, and would not know the outcome of one that the stop cuts off.
func (n *Node) awaitFollowers(ctx context.Context) {
	if n.local.IsRaftLeader() { // nobody has taken over
		return
	}
	ctx, cancel := context.WithTimeout(ctx, followersWait)
	defer cancel()
	var group sync.WaitGroup
	for _, s := range n.local.Others() {
		group.Go(func() {
			for n.followedBy(ctx, s) {
				clock.Sleep(ctx, leaderview.RetryPause)
			}
		})
	}
	group.Wait()
}

func (n *Node) followedBy(ctx context.Context, s raft.Server) bool {
	_, heard := n.readiness.LastProgress(member.NodeOf(s.ID))
	client, err := n.peers.Client(string(s.Address))
	if err != nil || time.Since(heard) > 3*followersWait {
		return false
	}
	progress, _ := client.Progress(ctx, &peerpb.ProgressRequest{})
	return progress.GetLeader().GetId() == n.local.Node
}

// handOver moves the leadership and waits until this node knows the new leader: writes
// that arrive meanwhile are to find it.
func handOver(ctx context.Context, t *maintenance.Transfer, o *leaderview.Observer) error {
	if err := t.Hand(ctx, nil); err != nil {
		return err
	}
	for {
		v := o.Load()
		if v.ID != "" && !v.Self {
			return nil
		}
		select {
		case <-v.Replaced():
		case <-ctx.Done():
			return fmt.Errorf("wait for the new leader: %w", ctx.Err())
		}
	}
}

// Stop ends the node: peer connections, background work, Raft, stores, in this order;
// each waits for what it ends, all bounded by ctx. A snapshot is made before if anything
// changed. Without PrepareStop before, that comes first. Stopping again gives the same. On
// an error the stores stay open, until the process ends.
func (n *Node) Stop(ctx context.Context) error {
	n.stopOnce.Do(func() { n.stopErr = n.stop(ctx) })
	return n.stopErr
}

func (n *Node) stop(ctx context.Context) error {
	var errs []error
	if !n.stopping.Load() {
		errs = append(errs, n.PrepareStop(ctx))
	}
	close(n.done)
	n.forwarder.End()
	n.core.snapshot(ctx)
	n.cancel()
	n.proposer.End()
	// Calls of and to peers end here; the log entries in flight end by Raft, which
	// still runs.
	n.server.Stop()
	n.peers.Close()
	// Connections first. Followers that respond but cannot store keep a leader's entries in flight until
	// it loses its lease, and a snapshot that a peer is sending would hold Raft's end.
	errs = append(errs, n.mux.Close(), await(ctx, "background work", n.group.Wait), n.core.stop(ctx))
	if err := errors.Join(errs...); err != nil {
		// Something still runs: closing the files under it would be worse than leaving
		// them to the end of the process.
		return fmt.Errorf("stop node: %w", err)
	}
	n.endedRun.Store(n.nameRun())
	return n.store.Close()
}

// Campaign makes n start an election now, which deposes a leader. A lone node and the failover detector use it,
// and tests whose election timeout is long. It reports false if n does not run Raft yet or ctx ends first.
func Campaign(ctx context.Context, n *Node) bool {
	return n.local.Raft() != nil && n.core.transport.Campaign(ctx)
}
