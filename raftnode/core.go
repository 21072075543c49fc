package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/raftnode/internal/pastindex"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// core is the Raft of a node, with its transport. It is used by one goroutine at a time,
// save committed and history.
type core struct {
	opts     *Options
	fsm      FSM
	applier  raft.BatchingFSM // takes Raft's entries to fsm
	local    *member.Local
	store    *store.Store
	mux      *mux.Mux
	fallback func() []string          // addresses at which members may be that have moved
	visible  func(index, term uint64) // told of what is committed
	log      hclog.Logger

	transport *transport.Transport // nil until Raft runs or is about to
	history   pastindex.History
}

// start runs Raft. notify hears of each change of leadership.
func (c *core) start(notify chan<- bool) (*raft.Raft, error) {
	config := c.config()
	config.NotifyCh = notify
	log, snapshot, err := c.ends()
	if err != nil {
		return nil, fmt.Errorf("start raft on %s: %w", c.opts.DataDir, err)
	}
	c.logSnapshotSize()
	c.transportOnce().Opened(log, snapshot)
	last, err := c.store.Log.LastIndex()
	if err != nil {
		return nil, fmt.Errorf("start raft on %s: %w", c.opts.DataDir, err)
	}
	entries := c.history.Watch(c.store.Log, max(last, snapshot.Index))
	r, err := raft.NewRaft(config, proposer.WithTerms(c.applier, c.visible), entries, c.store.Stable, c.store.Snapshots, c.transport)
	if err != nil {
		return nil, fmt.Errorf("start raft on %s: %w", c.opts.DataDir, err)
	}
	c.transport.Watch(r)
	c.local.Run(r)
	return r, nil
}

// logSnapshotSize leaves the cause in the log of a node that is killed for lack of memory while it loads its snapshot.
func (c *core) logSnapshotSize() {
	snapshots, err := c.store.Snapshots.List()
	if limit := memlimit.Detect(); err == nil && len(snapshots) > 0 && limit.Bytes > 0 {
		c.log.Info("loading the snapshot; if the process is killed now, raise its memory limit",
			"snapshot_bytes", snapshots[0].Size, "memory_limit_bytes", limit.Bytes, "limit_source", limit.Source)
	}
}

// ends returns the last entry of the log and that of the newest snapshot; zero for none.
func (c *core) ends() (log, snapshot transport.EntryID, err error) {
	snapshots, err := c.store.Snapshots.List()
	if err != nil || len(snapshots) == 0 {
		return log, snapshot, err
	}
	var entry raft.Log
	last, err := c.store.Log.LastIndex()
	if err == nil && last > 0 {
		err = c.store.Log.GetLog(last, &entry)
	}
	return transport.EntryID{Index: entry.Index, Term: entry.Term}, transport.EntryID{Index: snapshots[0].Index, Term: snapshots[0].Term}, err
}

// config translates the options. What is set here and not there is no matter of taste.
func (c *core) config() *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = c.local.ID()
	config.HeartbeatTimeout = c.opts.ElectionTimeout
	config.ElectionTimeout = c.opts.ElectionTimeout
	config.LeaderLeaseTimeout = c.opts.ElectionTimeout
	config.CommitTimeout = min(c.opts.CommitTimeout, c.opts.ElectionTimeout/2)
	config.MaxAppendEntries = c.opts.MaxAppendEntries
	config.SnapshotInterval = c.opts.SnapshotInterval
	config.SnapshotThreshold = c.opts.SnapshotEntries
	config.TrailingLogs = c.opts.TrailingLogs
	config.BatchApplyCh = true
	config.ShutdownOnRemove = false // a removed node answers its operator, and may come back
	config.NoLegacyTelemetry = true
	config.Logger = c.log.Named("raft")
	return config
}

// transportOnce makes the transport; it starts to take connections.
func (c *core) transportOnce() *transport.Transport {
	if c.transport != nil {
		return c.transport
	}
	layer := &transport.StreamLayer{Listener: c.mux.Raft(), Mux: c.mux, ServerAt: c.local.At, FallbackAddrs: c.fallback}
	c.transport = transport.New(raft.NetworkTransportConfig{
		Stream: layer, MaxPool: transport.MaxPool, Timeout: transport.Timeout, Logger: c.log.Named("transport"),
	}, transport.Options{
		Hanging: c.store.Hanging, Local: c.local, FreshContact: c.opts.ElectionTimeout / 2, SnapshotIndex: c.store.Snapshots.LastIndex,
	})
	return c.transport
}

// committed passes on to Raft that an entry is committed.
func (c *core) committed(e transport.EntryID) {
	if c.local.Raft() != nil { // else nobody can have told it
		c.transport.Committed(e)
	}
}

// bootstrap makes the first entry of a new cluster's log.
func (c *core) bootstrap(members raft.Configuration) error {
	if err := c.store.SetIncarnation(c.local.Incarnation); err != nil {
		return err
	}
	err := raft.BootstrapCluster(c.config(), c.store.Log, c.store.Stable, c.store.Snapshots, c.transportOnce(), members)
	if err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	return nil
}

const (
	// snapshotWait bounds the snapshot at a stop.
	snapshotWait = 3 * time.Second
	// shutdownWait bounds the end of Raft.
	shutdownWait = 5 * time.Second
)

// snapshot makes a snapshot if anything changed since the last one: a process that
// restarts more often than Raft looks would otherwise never make one.
func (c *core) snapshot(ctx context.Context) {
	r := c.local.Raft()
	if r == nil || c.fsm.LogApplied() <= c.store.Snapshots.LastIndex() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, snapshotWait)
	defer cancel()
	err := await(ctx, "snapshot", func() {
		if err := r.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
			c.log.Warn("snapshot at stop", "err", err)
		}
	})
	if err != nil {
		c.log.Warn("snapshot at stop", "err", err)
	}
}

// stop ends Raft, then its transport.
func (c *core) stop(ctx context.Context) error {
	var errs []error
	if r := c.local.Raft(); r != nil {
		bounded, cancel := context.WithTimeout(ctx, shutdownWait)
		defer cancel()
		errs = append(errs, await(bounded, "raft", func() {
			if err := c.transport.Shutdown(r); err != nil {
				c.log.Warn("raft shutdown", "err", err)
			}
		}))
	}
	if c.transport != nil {
		errs = append(errs, c.transport.Close())
	}
	return errors.Join(errs...)
}

// await waits for f in the time of ctx.
func await(ctx context.Context, what string, f func()) error {
	done := make(chan struct{})
	go func() { f(); close(done) }()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s did not end: %w", what, ctx.Err())
	}
}
