package nativeconfigs

import (
	"cmp"
	"fmt"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// maxOldTexts bounds the old texts of one review, in bytes. A small draft can delete thousands of large contents.
const maxOldTexts = 4 << 20

// replaying is the plan of a stored draft.
type replaying struct {
	*planning
	draft *config.Draft
	// changes and stored have the operations and the present state of each step.
	changes [][]config.Op
	stored  []*config.Config
}

// replay plans a draft on a confirmed state. check may be nil.
func (h handlers) replay(c *call, ref DraftRef, check configplan.Syntax) (*replaying, error) {
	p, err := h.planning(c, configplan.Options{}, toApprove)
	if err != nil {
		return nil, err
	}
	d, err := p.state.Draft(ref.ID)
	if err != nil {
		return nil, ref.explain(c, err)
	}
	r := &replaying{planning: p, draft: d, changes: p.state.Changes(d)}
	for _, ops := range r.changes {
		entry, err := c.configs.Open(ops[0].Key)
		if err != nil {
			return nil, err
		}
		stored := p.state.Get(entry)
		step, err := configplan.Replay(ops, stored, p.targets.of(d.Namespace()), p.state.Stale(d, ops), check)
		if err != nil {
			return nil, err
		}
		if err := c.Request.HoldMore(int64(costOf(step))); err != nil {
			return nil, err
		}
		p.steps = append(p.steps, step)
		r.stored = append(r.stored, stored)
	}
	return r, nil
}

func (h handlers) reviewDraft(c *call, in *DraftRef) (out apiv1.ConfigDraftReview, _ error) {
	r, err := h.replay(c, *in, syntax{c.Request, h.reports})
	if err != nil {
		return out, err
	}
	r.countListeners()
	reviewer := c.configs.Reviewer(r.draft)
	out = apiv1.ConfigDraftReview{ConfigDraft: c.describeDraft(r.state, r.draft), ConfigPlan: r.describe(), Texts: r.texts(),
		Approve: right(reviewer.ToApprove(r.draft)), Discard: right(reviewer.ToDiscard(r.draft))}
	for _, change := range out.Changes {
		if change.Stale != "" && out.Approve.Allowed {
			out.Approve = apiv1.ConfigDraftRight{Cause: apiv1.DraftStale, Message: staleText(in.ID, change.Stale)}
		}
	}
	return out, nil
}

func right(refusal *draft.Refusal) apiv1.ConfigDraftRight {
	if refusal == nil {
		return apiv1.ConfigDraftRight{Allowed: true}
	}
	return apiv1.ConfigDraftRight{Cause: refusal.Cause, Message: refusal.Message}
}

func staleText(id uint64, cause string) string {
	return fmt.Sprintf("draft %d is stale and cannot be published: %s. Discard it, and draft the change again", id, cause)
}

func (r *replaying) texts() []apiv1.ConfigDraftTexts {
	all := make([]apiv1.ConfigDraftTexts, len(r.changes))
	room := maxOldTexts
	for i, stored := range r.stored {
		op, t := &r.changes[i][0], &all[i]
		old := stored.Content(op.Gray.Name)
		if op.Action == config.Put {
			t.NewText = op.Content
			t.NewEncryptedDataKey = op.EncryptedDataKey
			t.NewAttributes = new(version(&config.Version{Value: op.Stores(stored)}).ConfigAttributes)
			if old == nil || widens(op, old) && stored.Formal != nil {
				old = stored.Content("")
			}
		}
		t.Removes = rest.Map(graysRemoved(op, stored), version)
		if old == nil {
			continue
		}
		t.Old = new(version(old))
		t.OldEncryptedDataKey = cmp.Or(stored.Content(op.Gray.Name), old).EncryptedDataKey
		t.Omitted = len(old.Content) > room
		if !t.Omitted {
			t.OldText = old.Content
			room -= len(old.Content)
		}
	}
	return all
}

// widens reports whether an operation gives the text of a gray content to other clients. Those hold the formal one until then.
func widens(op *config.Op, old *config.Version) bool {
	return op.Content == old.Content && op.Gray.Adds(old.Gray)
}

// graysRemoved are the gray contents that an operation deletes without naming them.
func graysRemoved(op *config.Op, stored *config.Config) []*config.Version {
	if op.Action != config.Delete || op.Gray.Name != "" || stored == nil {
		return nil
	}
	return stored.Grays
}

func (h handlers) approveDraft(c *call, in *DraftRef) (out apiv1.ConfigResult, _ error) {
	r, err := h.replay(c, *in, nil)
	if err != nil {
		return out, err
	}
	if err := c.reserveWrites(r.draft.Ops); err != nil {
		return out, err
	}
	result, err := c.configs.Writer().Approve(c, r.state, in.ID, c.Request.Origin, c.Request.Optional("reason", ""))
	if err != nil {
		return out, in.explain(c, err)
	}
	r.committed(r.steps)
	return r.result(apiv1.Result{Index: result.Index, Changed: result.Changed}), nil
}
