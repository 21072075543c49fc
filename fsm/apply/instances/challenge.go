package instances

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// A client that reconnects leaves its old session behind, and SDKs send nothing that links the
// two. So whatever a client does to an instance challenges the claims that other sessions from
// its address have on it, and the leader ends those whose connection is gone.

// claimants are the owners of an instance, the shown one first. Heartbeats are the empty session.
func claimants(t *txn.Tx, key registry.InstanceKey) []string {
	in := t.Instances.Get(key)
	if in == nil || !in.Ephemeral {
		return nil
	}
	owners := []string{in.Session}
	for _, c := range t.State.Covered[key] {
		owners = append(owners, c.Session)
	}
	return owners
}

// rivalsOf are the sessions from the caller's address that claim a key, other than the caller itself.
func rivalsOf(t *txn.Tx, key registry.InstanceKey, caller *registry.SessionInfo) (rivals []string) {
	for _, id := range claimants(t, key) {
		if s := t.State.Sessions.Peek(id); s != nil && s.ID != caller.ID && s.ClientIP == caller.ClientIP {
			rivals = append(rivals, s.ID)
		}
	}
	return rivals
}

// byRegistration stands for the index of the call in a challenge that no deregistration has made.
const byRegistration = 0

// challenge challenges the claims of the caller's rivals on a key, and returns these sessions.
func challenge(t *txn.Tx, key registry.InstanceKey, caller *registry.SessionInfo, called uint64) []string {
	rivals := rivalsOf(t, key, caller)
	for _, id := range rivals {
		if called == byRegistration {
			settleWithdrawal(t, key, id)
		}
		setChallenge(t, registry.Claim{Key: key, Session: id}, called)
	}
	return rivals
}

// challengeRivals follows a publish that registered claims and withdrew the dropped addresses, each with its index in called.
func challengeRivals(t *txn.Tx, c *command.SessionPublish, claims []claim, dropped []registry.Address, called []uint64) {
	var rivals []string
	for i, a := range dropped {
		rivals = append(rivals, challenge(t, a.In(c.Service), &c.Session, called[i])...)
	}
	for i := range claims {
		if key := claims[i].spec.In(c.Service); len(t.State.Covered[key]) > 0 {
			rivals = append(rivals, challenge(t, key, &c.Session, byRegistration)...)
		}
	}
	if !c.Batch {
		return
	}
	for _, left := range leftOut(t, c.Service, rivals, claims) {
		setChallenge(t, left, calledAt(t, left.Key, c.Call))
	}
}

// leftOut are the rivals' claims that a batch lacks. SDKs deregister from a batch by sending what remains of it.
func leftOut(t *txn.Tx, service registry.ServiceKey, rivals []string, batch []claim) (left []registry.Claim) {
	slices.Sort(rivals)
	for _, id := range slices.Compact(rivals) {
		for _, a := range t.State.Sessions.Get(id).Publication(service) {
			if !isAmong(batch, a) {
				left = append(left, registry.Claim{Key: a.In(service), Session: id})
			}
		}
	}
	return left
}

// withdrawals counts the claims on a key, and those among them that a deregistration has challenged.
func withdrawals(t *txn.Tx, key registry.InstanceKey) (withdrawn, all int) {
	owners := claimants(t, key)
	for _, id := range owners {
		if t.State.Challenges[registry.Claim{Key: key, Session: id}].Withdrawn {
			withdrawn++
		}
	}
	return withdrawn, len(owners)
}

// deregistered reports whether an instance is only kept by claims that a deregistration has challenged.
func deregistered(t *txn.Tx, key registry.InstanceKey) bool {
	if len(t.State.Challenges) == 0 {
		return false
	}
	withdrawn, all := withdrawals(t, key)
	return all > 0 && withdrawn == all
}

// startAnew follows a claim on a deregistered instance. The deregistration is complete with it, so
// that the verdicts do not end what an operator sets from now on.
func startAnew(t *txn.Tx, key registry.InstanceKey, called uint64) {
	clearOperatorValues(t, key, called)
	for _, id := range claimants(t, key) {
		if claim := (registry.Claim{Key: key, Session: id}); t.State.Challenges[claim].Withdrawn {
			setChallenge(t, claim, byRegistration)
		}
	}
}

// completeDeregistration ends the edit once no verdict on the deregistration is missing: until then an
// abandoned claim would show through. A claim that stays is a successor's, and must not stay drained.
// The override stays while any claim does.
func completeDeregistration(t *txn.Tx, key registry.InstanceKey, called uint64) {
	if t.Instances.Get(key) == nil {
		clearOperatorValues(t, key, called)
	} else if withdrawn, _ := withdrawals(t, key); withdrawn == 0 {
		t.Edits.ClearUpTo(key, called)
	} else {
		leaveToVerdicts(t, key, called)
	}
}

// dropWithdrawal ends a deregistration's challenge of a claim that has ended or been superseded, and reports whether there was one.
// The caller completes the deregistration: a verdict could come after the next registration, and would end that one's edit.
func dropWithdrawal(t *txn.Tx, key registry.InstanceKey, session string) bool {
	claim := registry.Claim{Key: key, Session: session}
	if !t.State.Rules().CompletesWithdrawals() || !t.State.Challenges[claim].Withdrawn {
		return false
	}
	dropChallenge(t, claim)
	return true
}

// settleWithdrawal is dropWithdrawal for a command that is no deregistration itself.
func settleWithdrawal(t *txn.Tx, key registry.InstanceKey, session string) {
	called := t.State.Challenges[registry.Claim{Key: key, Session: session}].Called
	if dropWithdrawal(t, key, session) {
		completeDeregistration(t, key, called)
	}
}

// clearOperatorValues ends the edit and the override of a deregistered key, as far as they were set up to the index called.
func clearOperatorValues(t *txn.Tx, key registry.InstanceKey, called uint64) {
	t.Edits.ClearUpTo(key, called)
	t.Overrides.ClearUpTo(key, called)
}

// ChallengeBatch applies a command.ChallengeBatch.
func ChallengeBatch(t *txn.Tx, c command.ChallengeBatch) command.Result {
	if c.Term != t.Term {
		return t.Skipped(len(c.Items), false)
	}
	skipped, changed := 0, false
	for _, item := range c.Items {
		open, found := t.State.Challenges[item.Claim]
		if !found || open.Index != item.Index {
			skipped++
			continue
		}
		dropChallenge(t, open.Claim)
		if item.Abandoned {
			changed = endAbandoned(t, open) || changed
		}
		if open.Withdrawn {
			completeDeregistration(t, open.Key, open.Called)
		}
	}
	return t.Skipped(skipped, changed)
}

// endAbandoned ends a challenged claim, if it is still there.
func endAbandoned(t *txn.Tx, c registry.Challenge) (visible bool) {
	t.Timeline.Cause = timeline.ByConnection
	if c.Withdrawn {
		t.Timeline.Cause = timeline.ByRequest
	}
	if slices.Contains(claimants(t, c.Key), c.Session) {
		s := t.State.Sessions.Get(c.Session)
		t.Timeline.From(s.Origin())
		visible = letGo(t, c.Key.Service, c.Key.Address(), s.ID)
		unpublish(t, s.ID, c.Key)
		// Should the connection be alive after all, its node ends it and the client registers again.
		t.Observer.SessionClosed(s.ID)
	}
	return visible
}

func setChallenge(t *txn.Tx, claim registry.Claim, called uint64) {
	claim.Key = t.Texts.InstanceKey(claim.Key)
	putChallenge(t, registry.Challenge{Claim: claim, Index: t.Index, Withdrawn: called != byRegistration, Called: t.Dated(called)})
}

func putChallenge(t *txn.Tx, c registry.Challenge) {
	dropChallenge(t, c.Claim)
	t.State.Challenges[c.Claim] = c
	t.AddRecord(codec.AppendChallenge(t.Scratch(), c))
}

func dropChallenge(t *txn.Tx, claim registry.Claim) {
	if c, found := t.State.Challenges[claim]; found {
		t.DropRecord(codec.AppendChallenge(t.Scratch(), c))
		delete(t.State.Challenges, claim)
	}
}
