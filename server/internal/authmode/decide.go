package authmode

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// Topic asks a member for its vote.
const Topic = "auth mode"

const (
	// patience bounds one round of questions.
	patience = time.Second
	// The pause between two rounds grows from the first to the last.
	firstPause, lastPause = 50 * time.Millisecond, time.Second
)

// vote is what one member says.
type vote struct {
	Setting  account.AuthMode
	Upgraded bool
}

func (k *Keeper) vote() vote {
	if k.overrides() {
		return vote{account.AuthUnset, k.upgraded}
	}
	return vote{k.opts.Setting, k.upgraded}
}

// Answer responds to Topic.
func (k *Keeper) Answer(context.Context, []byte) ([]byte, error) { return json.Marshal(k.vote()) }

// decide is the decision that follows the stored one, given the votes of all members.
func decide(stored account.AuthMode, votes []vote) account.AuthMode {
	first := votes[0].Setting
	differ := slices.ContainsFunc(votes, func(v vote) bool { return v.Setting != first })
	switch {
	case !differ && first != account.AuthUnset:
		return first
	case stored != account.AuthUnset:
		return stored
	case slices.ContainsFunc(votes, func(v vote) bool { return v.Setting == account.AuthOn }):
		return account.AuthOn
	case slices.ContainsFunc(votes, func(v vote) bool { return v.Upgraded }):
		return account.AuthOff
	}
	return account.AuthRemote
}

// agrees reports whether the stored decision stands, whatever the other members say.
func (k *Keeper) agrees() bool {
	stored := k.opts.State.AuthMode()
	return decide(stored, []vote{k.vote()}) == stored
}

// Pending reports whether this node is the only member, and about to change the decision.
func (k *Keeper) Pending() bool {
	return k.opts.MaxLevel >= command.LevelAuthMode && !k.agrees() && len(k.opts.Cluster.Members()) == 1
}

// Lead is a leader's job once the feature level has risen: it asks the members until the decision agrees with its own vote.
// A member that does not respond holds a change back.
func (k *Keeper) Lead(ctx context.Context, term uint64) {
	for pause := firstPause; !k.settle(ctx, term); pause = min(2*pause, lastPause) {
		if !clock.Sleep(ctx, pause) {
			return
		}
	}
}

// settle is one round of Lead. It reports whether nothing is left to do.
func (k *Keeper) settle(ctx context.Context, term uint64) bool {
	if k.opts.State.FeatureLevel() < command.LevelAuthMode || k.agrees() {
		return true
	}
	votes := k.votes(ctx)
	if votes == nil {
		return false
	}
	stored := k.opts.State.AuthMode()
	next := decide(stored, votes)
	if next == stored {
		return false
	}
	if _, err := k.opts.Cluster.ProposeAsLeader(ctx, term, command.AuthModeSet{Mode: next}); err != nil {
		k.opts.Log.Debug("the decision on --auth is stored later", "err", err)
		return false
	}
	_ = k.note() // Run repeats it, and reports a failure
	if next < stored {
		k.opts.Log.Warn("all members run with --auth=false, so the cluster now lets other machines in without a login")
	} else {
		k.opts.Log.Info("the cluster has stored who needs a login", "auth", next)
	}
	return k.agrees()
}

// votes are those of all members, or nil if one is missing.
func (k *Keeper) votes(ctx context.Context) (votes []vote) {
	byMember := gather.Others[vote](ctx, k.opts.Cluster.QueryPeers, Topic, struct{}{}, patience)
	byMember[k.opts.Cluster.ID()] = k.vote()
	for _, m := range k.opts.Cluster.Members() {
		v, responded := byMember[m.ID]
		if !responded {
			return nil
		}
		votes = append(votes, v)
	}
	return votes
}
