// Package apply carries out commands on the replicated state: what each means is written at
// its type in registry. It is pure: the same entries on the same state make the same state
// and the same results on every node, however Raft cuts them into batches. It holds no lock
// and starts no goroutine; its caller guards the state.
package apply

import (
	"cmp"
	"fmt"

	"github.com/rollcall-io/rollcall/fsm/apply/instances"
	"github.com/rollcall-io/rollcall/fsm/measure"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// commands is the table of all commands there are, by kind, one function for each; what
// they do is written at the types in registry.
var commands = [command.KindEnd]func(*txn.Tx, command.Command) command.Result{
	command.KindRegister:         on(instances.Register),
	command.KindDeregister:       on(instances.Deregister),
	command.KindUpdate:           on(instances.Update),
	command.KindPatch:            on(instances.Patch),
	command.KindMetadataBatch:    on(instances.MetadataBatch),
	command.KindHealthBatch:      on(instances.HealthBatch),
	command.KindProbeBatch:       on(instances.ProbeBatch),
	command.KindEvictBatch:       on(instances.EvictBatch),
	command.KindServiceCreate:    on(serviceCreate),
	command.KindServiceUpdate:    on(serviceUpdate),
	command.KindServiceMinimum:   on(serviceMinimum),
	command.KindServiceDelete:    on(serviceDelete),
	command.KindClusterUpdate:    on(clusterUpdate),
	command.KindSwitchSet:        on(switchSet),
	command.KindNamespaceCreate:  on(namespaceCreate),
	command.KindNamespaceUpdate:  on(namespaceUpdate),
	command.KindNamespaceDelete:  on(namespaceDelete),
	command.KindClusterInit:      on(clusterInit),
	command.KindTermStart:        on(termStart),
	command.KindDigestCheck:      on(digestCheck),
	command.KindFeatureLevel:     on(featureLevel),
	command.KindMembersSet:       on(membersSet),
	command.KindNoOp:             on(noOp),
	command.KindAuthInit:         accounts,
	command.KindUserCreate:       accounts,
	command.KindUserUpdate:       accounts,
	command.KindUserDelete:       accounts,
	command.KindRoleAdd:          accounts,
	command.KindRoleRemove:       accounts,
	command.KindAdminSet:         accounts,
	command.KindPersonSet:        accounts,
	command.KindPermissionAhead:  accounts,
	command.KindPermissionAdd:    accounts,
	command.KindPermissionRemove: accounts,
	command.KindTokenCreate:      accounts,
	command.KindTokenRevoke:      accounts,
	command.KindLogout:           accounts,

	command.KindOverrideSet:    on(overrideSet),
	command.KindOverrideClear:  on(overrideClear),
	command.KindOverrideExpire: on(overrideExpire),
	command.KindHostDrain:      on(hostDrain),
	command.KindStandingDrain:  on(standingDrain),
	command.KindFallback:       on(fallbackSet),
	command.KindMirror:         on(mirrorUpdate),
	command.KindLend:           on(lend),
	command.KindKeep:           on(keep),
	command.KindSigningKey:     on(signingKey),
	command.KindAuthModeSet:    on(authModeSet),

	command.KindSessionPublish:     on(instances.SessionPublish),
	command.KindSessionClose:       on(instances.SessionClose),
	command.KindSessionCloseEpochs: on(instances.SessionCloseEpochs),
	command.KindChallengeBatch:     on(instances.ChallengeBatch),
	command.KindHeartbeatRenew:     on(instances.HeartbeatRenew),

	command.KindRestoreChunk:  on(restoreChunk),
	command.KindRestoreSwitch: on(restoreSwitch),

	command.KindQuotaSet: on(quotaSet),

	command.KindConfigWrite: on(configWrite),
	command.KindConfigHold:  on(configHold),
	command.KindConfigDraft: on(configDraft),

	command.KindWebhookSubscribe: on(webhookSubscribe),
	command.KindWebhookAdvance:   on(webhookAdvance),
	command.KindWebhookSighting:  on(webhookSighting),
}

// on makes a row of a function for commands of type C.
func on[C command.Command](do func(*txn.Tx, C) command.Result) func(*txn.Tx, command.Command) command.Result {
	return func(t *txn.Tx, c command.Command) command.Result { return do(t, c.(C)) }
}

// Entry applies the entry at an index, counts its commands and returns a result for each.
// Readers see the changed services after t.Flush.
func Entry(t *txn.Tx, index, term uint64, e *command.Entry, counts *measure.Counts) []command.Result {
	t.BeginEntry(index, term, e.Time)
	instances.DropPastMarks(t)
	dropAbandonedRestore(t)
	dropExpiredConfigs(t)
	results := make([]command.Result, len(e.Commands))
	run := entryRun{t: t, counts: counts}
	for i, c := range e.Commands {
		results[i] = run.logged(c)
	}
	t.EndEntry()
	return results
}

// entryRun gives the commands of one entry their positions, and counts them.
type entryRun struct {
	t      *txn.Tx
	counts *measure.Counts
	next   uint32
}

// logged applies a command that may hold others. Below its feature level such a command is refused like any other.
func (r *entryRun) logged(c command.Command) command.Result {
	rules := r.t.State.Rules()
	if attempt, is := c.(command.Attempt); is && rules.UnpacksAttempts() {
		return r.attempt(attempt)
	}
	if batch, is := c.(command.PublishBatch); is && rules.UnpacksBatches() {
		return r.batch(batch)
	}
	return r.command(c)
}

// attempt counts as its command, unless it is refused for its term.
func (r *entryRun) attempt(c command.Attempt) (result command.Result) {
	if c.Term == r.t.Term {
		result = r.logged(c.Command)
	} else {
		result = r.t.Refuse(registry.ErrNotLeader)
		r.counts.Add(command.KindAttempt, &result)
	}
	result.Attempt = c.ID
	return result
}

func (r *entryRun) command(c command.Command) command.Result {
	opened := command.Open(c)
	r.t.BeginCommand(r.next, opened.Command.CommandKind(), &opened.Note)
	r.next++
	result := apply(r.t, c.CommandKind(), &opened)
	r.counts.Add(r.t.Kind, &result)
	return result
}

// batch applies each publish as a command of its own.
func (r *entryRun) batch(c command.PublishBatch) command.Result {
	all := r.t.Done(false)
	for i := range c.Publishes {
		one := r.command(c.Publishes[i])
		all.Changed, all.Skipped = all.Changed || one.Changed, all.Skipped+one.Skipped
		if one.Err != nil {
			if all.Refusals == nil {
				all.Refusals = make([]*registry.Error, len(c.Publishes))
			}
			all.Refusals[i] = one.Err
		}
	}
	r.counts.Add(command.KindPublishBatch, &all)
	return all
}

// apply carries out one command, which the log holds as the kind logged.
func apply(t *txn.Tx, logged command.Kind, e *command.Envelope) command.Result {
	c, do := command.AtLevel(e.Command, t.State.Globals.Level), commands[t.Kind]
	if need := max(logged.Level(), command.LevelOf(c), e.Note.Level()); need > t.State.Globals.Level {
		return t.Refuse(registry.ErrUnsupported.Because(fmt.Sprintf("%s needs feature level %d, the cluster's is %d",
			codec.KindName(logged), need, t.State.Globals.Level)))
	}
	if do == nil {
		// The decoder makes no other types: going on would let replicas drift apart.
		panic(fmt.Sprintf("apply entry %d: command of type %T has no function", t.Index, c))
	}
	if err := cmp.Or(checkNameLevel(t, c), checkAddressLevel(t, c), checkMirror(t, c)); err != nil {
		return t.Refuse(err)
	}
	if err := checkCondition(t, c, e); err != nil {
		return t.Refuse(err)
	}
	return do(t, c)
}

func noOp(t *txn.Tx, _ command.NoOp) command.Result { return t.Done(false) }

func digestCheck(t *txn.Tx, c command.DigestCheck) command.Result {
	t.Observer.DigestChecked(c)
	return t.Done(false)
}

// Known tells whether there is a function for a kind of command.
func Known(k command.Kind) bool {
	return k == command.KindEnvelope || k == command.KindPublishBatch || k == command.KindAttempt || k < command.KindEnd && commands[k] != nil
}
