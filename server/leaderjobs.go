package server

import (
	"cmp"
	"context"
	"encoding/binary"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/backup"
	"github.com/rollcall-io/rollcall/backup/schedule"
	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/registry/report"
	"github.com/rollcall-io/rollcall/server/internal/cleanup"
	"github.com/rollcall-io/rollcall/server/overrides"
)

// cleanEmptyServices is a leader's job: it removes services that had no instances for the configured time.
func (n *Node) cleanEmptyServices(ctx context.Context, term uint64) {
	cleanup.Cleaner{State: n.state, Leader: n.raft, TTL: n.opts.EmptyServiceTTL, Now: n.opts.wallClock, Log: n.log}.Lead(ctx, term)
}

// expireOverrides is a leader's job: it removes overrides at their time limit.
func expireOverrides(ctx context.Context, term uint64, n *Node) {
	overrides.Expirer{
		Due: n.state.Inspector().OverrideDue, Propose: n.raft.ProposeAsLeader, Now: n.opts.wallClock, Log: n.log,
	}.Lead(ctx, term)
}

const (
	// levelTopic asks a node for the highest feature level that it knows, as a varint. A
	// node that does not know the topic knows level 1.
	levelTopic = "level"
	// levelRound bounds one round of questions. The pause between rounds grows from the
	// first to the last while a member does not answer.
	levelRound      = time.Second
	levelFirstPause = 100 * time.Millisecond
	levelLastPause  = 5 * time.Second
)

// levelNode is what raising the level needs of the node; *raftnode.Node has it.
type levelNode interface {
	ID() string
	Members() []report.Member
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
	ProposeAsLeader(ctx context.Context, term uint64, cmd command.Command) (command.Result, error)
}

// featureLevel is the highest level that this node agrees to.
func (o Options) featureLevel() uint32 { return min(cmp.Or(o.MaxFeatureLevel, fsm.Level), fsm.Level) }

func (o Options) answerLevel(context.Context, []byte) ([]byte, error) {
	return binary.AppendUvarint(nil, uint64(o.featureLevel())), nil
}

// offerLevel is answerLevel, but stays below command.LevelRestore while this node may hold a restore
// alone: only a restore below that level repairs it.
func (n *Node) offerLevel(ctx context.Context, question []byte) ([]byte, error) {
	o := n.opts
	if n.raft.MayHoldLoneRestore() {
		o.MaxFeatureLevel = min(o.featureLevel(), command.LevelRestore-1)
	}
	return o.answerLevel(ctx, question)
}

// leadUpgrade raises the feature level and then has the member records written at once, so
// that a new cluster's log is complete as early as possible.
func leadUpgrade(ctx context.Context, term uint64, n *Node) {
	raiseLevel(ctx, term, n.raft, n.state.FeatureLevel, n.opts.featureLevel(), n.log)
	if err := n.raft.Membership().Reconcile(ctx); err != nil {
		n.log.Debug("member records are written later", "err", err)
	}
}

// raiseLevel is a leader's job: it raises the cluster's feature level to the highest that
// all members know, those without a vote included, and ends once that is this node's own.
// A member that does not answer holds the level back: it may be of an older version, and
// would stop at the first entry that it cannot read.
func raiseLevel(ctx context.Context, term uint64, node levelNode, present func() uint32, own uint32, log hclog.Logger) {
	pause := levelFirstPause
	for present() < own {
		if level := min(own, levelOfAll(ctx, node)); level > present() {
			_, err := node.ProposeAsLeader(ctx, term, command.FeatureLevel{Level: level})
			if err == nil {
				log.Info("feature level raised", "level", level)
				continue
			}
			log.Debug("feature level was not raised", "level", level, "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		pause = min(2*pause, levelLastPause)
	}
}

// levelOfAll is the highest level that every member knows, 0 when one did not answer.
func levelOfAll(ctx context.Context, node levelNode) uint32 {
	ctx, cancel := context.WithTimeout(ctx, levelRound)
	defer cancel()
	answers := node.QueryPeers(ctx, levelTopic, nil)
	level := uint32(fsm.Level)
	for _, m := range node.Members() {
		if m.ID == node.ID() {
			continue
		}
		theirs, size := binary.Uvarint(answers[m.ID])
		if size <= 0 {
			return 0
		}
		level = min(level, uint32(min(theirs, uint64(fsm.Level))))
	}
	return level
}

// newBackups builds what takes and restores backups, and the leader's schedule of them.
func newBackups(n *Node, metrics prometheus.Registerer) (err error) {
	log := n.log.Named("backup")
	n.backups = backup.New(backup.Options{
		State: n.state, Cluster: n.raft, Dir: filepath.Join(n.opts.DataDir, "restore.tmp"),
		Version: n.opts.Version, Now: n.opts.wallClock, Log: log,
	})
	n.schedule, err = schedule.New(schedule.Options{
		Settings: n.opts.Backup, Take: n.backups.Take, ClusterID: n.state.ClusterID, Log: log, Metrics: metrics,
	})
	return err
}
