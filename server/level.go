package server

import (
	"cmp"
	"context"
	"encoding/binary"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode"
)

const (
	// levelTopic is how a leader of 1.4.0 asks for the highest feature level that a node agrees to, as a varint.
	// Without a response it would not raise a new cluster, or one with old data, to a level that this node serves.
	levelTopic = "level"
	// The pause between two rounds of questions grows from the first to the last while a member holds the level back.
	levelFirstPause = 100 * time.Millisecond
	levelLastPause  = 5 * time.Second
)

// levelNode is what raising the level needs of the node.
type levelNode interface {
	// View asks every member how it is, and blocks for up to a second.
	View(ctx context.Context) roster.View
	ProposeAsLeader(ctx context.Context, term uint64, cmd command.Command) (command.Result, error)
}

type surveyor struct{ *raftnode.Node }

func (s surveyor) View(ctx context.Context) roster.View { return s.Membership().View(ctx) }

// featureLevel is the highest level that this node agrees to.
func (o Options) featureLevel() uint32 { return min(cmp.Or(o.MaxFeatureLevel, fsm.Level), fsm.Level) }

func (o Options) answerLevel(context.Context, []byte) ([]byte, error) {
	return binary.AppendUvarint(nil, uint64(o.featureLevel())), nil
}

// leadUpgrade raises the feature level, and then has the member records and the decision on logins written
// at once, so that a new cluster's log is complete as early as possible.
func (n *Node) leadUpgrade(ctx context.Context, term uint64) {
	raiseLevel(ctx, term, surveyor{n.raft}, n.state.FeatureLevel, n.opts.featureLevel(), n.log)
	if err := n.raft.Membership().Reconcile(ctx); err != nil {
		n.log.Debug("member records are written later", "err", err)
	}
	n.authMode.Lead(ctx, term)
}

// raiseLevel is a leader's job: it raises the cluster's feature level to the highest that
// all members know, those without a vote included, and ends once that is this node's own.
// A member that does not answer holds the level back: it may be of an older version, and
// would stop at the first entry that it cannot read. The level is already at least command.MinServingLevel.
func raiseLevel(ctx context.Context, term uint64, node levelNode, present func() uint32, own uint32, log hclog.Logger) {
	pause := levelFirstPause
	for present() < own {
		if level := min(own, levelOfAll(node.View(ctx))); level > present() {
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
func levelOfAll(view roster.View) uint32 {
	level := uint32(fsm.Level)
	for _, m := range view {
		switch {
		case !m.Configured:
		case !m.Reachable:
			return 0
		default:
			level = min(level, m.Level)
		}
	}
	return level
}
