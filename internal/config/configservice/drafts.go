package configservice

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Drafter is a caller who can take part in drafts.
type Drafter interface {
	// Owner is the config.Draft.Owner of the caller's drafts.
	Owner() string
	// May is the caller's draft.Rights.
	May(action byte, k config.Key) bool
	// Author finds the account behind the Owner of a draft, and tells whether it is the caller's.
	Author(owner string) (may draft.Rights, isCaller bool)
}

// ErrNoDraft stands for a draft that is gone, never existed, or that the caller may not see.
var ErrNoDraft = errors.New("no such draft")

// errNotDrafter is the cause of a Denied for a draft.
var errNotDrafter = errors.New("a draft needs the permission rd or rw")

func (a Access) rights() draft.Rights {
	if caller := a.who.Drafter; caller != nil {
		return caller.May
	}
	return func(byte, config.Key) bool { return a.who.Caller == nil }
}

// Reviewer is the caller in relation to a draft.
func (a Access) Reviewer(d *config.Draft) draft.Reviewer {
	r := draft.Reviewer{May: a.rights(), Author: a.rights()}
	if caller := a.who.Drafter; caller != nil {
		r.Author, r.IsAuthor = caller.Author(d.Owner)
	}
	return r
}

// Drafts are those that the caller may see, the oldest first.
func (v View) Drafts() config.Drafts {
	may := v.access.rights()
	return v.state.Drafts.Without(func(d *config.Draft) bool { return !may.Sees(d) })
}

// Draft is one of Drafts. The error is ErrNoDraft.
func (v View) Draft(id uint64) (*config.Draft, error) {
	d := v.state.Drafts.Get(id)
	if d == nil || !v.access.rights().Sees(d) {
		return nil, ErrNoDraft
	}
	return d, nil
}

// Decisions are those that the caller may see, the oldest first. One on several keys names only the first, so it is
// only for its author and for who made it.
func (v View) Decisions() (seen []*config.Decision) {
	for _, d := range v.state.Decisions {
		r := v.access.Reviewer(&d.Draft)
		isDecider := d.By.User != "" && d.By.User == v.access.Name()
		involved := v.access.who.Drafter == nil || r.IsAuthor || isDecider
		if r.May.Sees(&d.Draft) && (involved || d.Keys == 1) {
			seen = append(seen, d)
		}
	}
	return seen
}

// Drafted reports whether a draft names a key.
func (v View) Drafted(t Target) bool {
	return slices.ContainsFunc(v.state.Drafts, func(d *config.Draft) bool { return d.Names(t.key) })
}

// Stale is nil unless the state has moved on under one change of a draft that the caller may see.
func (v View) Stale(d *config.Draft, change []config.Op) error {
	return draft.Stale(d, change, v.state)
}

// Changes groups the operations of a draft into its changes, with the revisions that an approval would meet now.
func (v View) Changes(d *config.Draft) [][]config.Op {
	return draft.Changes(&config.Draft{Ops: d.Repinned(d.Ops, v.state)})
}

// Drafts reports whether the caller may propose a change of a key.
func (w Writer) Drafts(k config.Key) bool { return w.access.rights().Drafts(k) }

// Draft stores the operations of a write as a draft, unless its author has an equal one. They were planned on the confirmed view v.
// replaces, unless 0, is a draft of the caller's that goes. It returns the stored draft once this node has applied it.
// Errors: those of Write, of draft.Validate and of draft.Room, and for replaces ErrNoDraft and *draft.Refusal.
func (w Writer) Draft(ctx context.Context, v View, write config.Write, replaces uint64) (_ *config.Draft, result command.Result, err error) {
	d := config.Draft{Author: write.Author.Clean(), Reason: config.CutReason(write.Reason), Ops: config.WithoutAsOf(write.Ops)}
	if caller := w.access.who.Drafter; caller != nil {
		d.Owner = caller.Owner()
	}
	for i := range d.Ops {
		if !w.Drafts(d.Ops[i].Key) {
			return nil, result, &Denied{d.Ops[i].Key, true, errNotDrafter}
		}
		d.AsOf = max(d.AsOf, v.state.Get(d.Ops[i].Key).LastChange())
	}
	if err := draft.Validate(&d); err != nil {
		return nil, result, err
	}
	change := draft.Change{Draft: d, Replaces: replaces}
	equal := draft.FindIn(v.state, &d)
	if err := w.checkReplaced(v, change, equal != nil); err != nil {
		return nil, result, err
	}
	if equal != nil {
		change.Draft.Ops = equal.Ops // so that Apply finds it too
	} else if err := draft.Room(change.Others(v.state.Drafts), &d); err != nil { // Apply decides, but a refused draft would fill the log too
		return nil, result, err
	}
	if v.state.Level < command.LevelDraftDecisions {
		return w.storeThenDiscard(ctx, change)
	}
	return w.store(ctx, change)
}

// checkReplaced lets a repeated request name a draft that its first attempt has removed.
func (w Writer) checkReplaced(v View, change draft.Change, repeated bool) error {
	if change.Replaces == 0 {
		return nil
	}
	old := v.state.Drafts.Get(change.Replaces)
	if old == nil && repeated {
		return nil
	}
	if old == nil {
		return ErrNoDraft
	}
	r := w.access.Reviewer(old)
	own := r.IsAuthor || w.access.who.Drafter == nil
	switch {
	case !own && !r.May.Sees(old):
		return ErrNoDraft
	case !own:
		return &draft.Refusal{Cause: draft.NoPermission, Message: draft.Title(old) + " is not yours, so you cannot replace it"}
	case !slices.ContainsFunc(change.Draft.Ops, func(op config.Op) bool { return old.Names(op.Key) }): // the id is mistyped
		return registry.ErrInvalid.Because(draft.Title(old) + " changes other configurations, so this draft cannot replace it")
	}
	return nil
}

func (w Writer) store(ctx context.Context, change draft.Change) (*config.Draft, command.Result, error) {
	s := w.access.gate.service
	result, err := s.inLane(ctx, w.access.gate.via, change, config.Write{Ops: change.Draft.Ops}.Size())
	if err != nil {
		return nil, result, unlessGone(err)
	}
	stored := draft.Find(s.replica.Configs().Drafts, &change.Draft)
	if stored == nil {
		return nil, result, registry.ErrGuardFailed.Because("the draft was stored, but has been approved or discarded already")
	}
	return stored, result, nil
}

// storeThenDiscard replaces a draft in two steps, for a feature level that has no command for it. No failure loses a text.
func (w Writer) storeThenDiscard(ctx context.Context, change draft.Change) (*config.Draft, command.Result, error) {
	stored, result, err := w.store(ctx, draft.Change{Draft: change.Draft})
	if err != nil || change.Replaces == 0 || change.Replaces == stored.ID {
		return stored, result, err
	}
	discard := draft.Change{Discard: change.Replaces, Draft: config.Draft{Author: stored.Author, Reason: draft.Replacing(stored.ID)}}
	_, err = w.access.gate.via.Propose(ctx, discard)
	if err != nil && !errors.Is(unlessGone(err), ErrNoDraft) {
		return nil, result, registry.ErrUncertain.Because(fmt.Sprintf("draft %d is stored, but draft %d may still wait: send the request again", stored.ID, change.Replaces))
	}
	return stored, result, nil
}

// Approve publishes a draft of a confirmed view, and removes it. Errors: ErrNoDraft, also if another approval or a
// discarding came first; *draft.Refusal; a registry.ErrGuardFailed for a stale draft; and those of Write.
func (w Writer) Approve(ctx context.Context, v View, id uint64, approver registry.Origin, remark string) (none command.Result, _ error) {
	d, err := v.Draft(id)
	if err != nil {
		return none, err
	}
	if refusal := w.access.Reviewer(d).ToApprove(d); refusal != nil {
		return none, refusal
	}
	for _, change := range draft.Changes(d) {
		if err := v.Stale(d, change); err != nil {
			return none, err
		}
	}
	result, err := w.access.gate.service.write(ctx, w.access.gate.via, draft.Approval(d, approver, remark))
	return result, unlessGone(err)
}

// Discard removes a draft of a confirmed view. Its author may do so without any permission. Errors: ErrNoDraft,
// *draft.Refusal and those of the proposer.
func (w Writer) Discard(ctx context.Context, v View, id uint64, by registry.Origin, reason string) (none command.Result, _ error) {
	d := v.state.Drafts.Get(id)
	if d == nil {
		return none, ErrNoDraft
	}
	r := w.access.Reviewer(d)
	if !r.IsAuthor && !r.May.Sees(d) {
		return none, ErrNoDraft
	}
	if refusal := r.ToDiscard(d); refusal != nil {
		return none, refusal
	}
	discard := draft.Change{Discard: id, Draft: config.Draft{Author: by.Clean(), Reason: config.CutReason(reason)}}
	result, err := w.access.gate.via.Propose(ctx, discard)
	return result, unlessGone(err)
}

// unlessGone tells draft.ErrGone from the failed condition of an operation. Both have one code, and come from the leader.
func unlessGone(err error) error {
	if refusal, is := errors.AsType[*registry.Error](err); is && refusal.Reason == draft.ErrGone.Reason {
		return fmt.Errorf("%w: %w", ErrNoDraft, err)
	}
	return err
}
