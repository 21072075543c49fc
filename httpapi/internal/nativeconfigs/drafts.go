package nativeconfigs

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// DraftHint ends the refusal of a publish by a caller who may draft.
const DraftHint = "but may propose the change for approval: add --draft (in the API: POST " + apiv1.Prefix + "/configs/drafts)"

type draftInput struct {
	Replaces uint64 `query:"replaces" doc:"The id of a waiting draft of the caller's, which goes as the new one is stored."`
	Body     apiv1.ConfigChanges
}

func (h handlers) createDraft(c *call, in *draftInput) (out apiv1.ConfigDraftResult, err error) {
	if err := c.checkDraft(in.Body.Changes); err != nil {
		return out, err
	}
	p, err := h.planAll(c, in.Body, toDraft)
	if err != nil {
		return out, err
	}
	var ops []config.Op
	for _, s := range p.steps {
		if s.Err != nil {
			return out, about(s.Key.Group+"/"+s.Key.DataID, s.Err)
		}
		if s.Changes() {
			s.Pin()
			ops = append(ops, s.Ops...)
		}
	}
	out.Index = c.Request.Index
	out.ConfigPlan = p.describe()
	if len(ops) == 0 && in.Replaces != 0 {
		return out, rest.Errorf(apiv1.CodeConflict, "nothing would change, so no draft replaces draft %d: discard it instead", in.Replaces)
	}
	if len(ops) == 0 {
		return out, nil
	}
	if err := c.reserveWrites(ops); err != nil {
		return out, err
	}
	stored, result, err := c.configs.Writer().Draft(c, p.state, config.Write{Author: c.Request.Origin, Reason: c.Request.Optional("reason", ""), Ops: ops}, in.Replaces)
	if errors.Is(err, configservice.ErrNoDraft) || errors.As(err, new(*draft.Refusal)) {
		return out, DraftRef{in.Replaces}.explain(c, err)
	}
	if err != nil {
		return out, err
	}
	out.Result = apiv1.Result{Index: result.Index, Changed: result.Changed}
	out.Draft = new(c.describeDraft(p.state, stored))
	return out, nil
}

// checkDraft refuses what no draft can hold, or the caller may not propose, whether or not it would change anything.
func (c *call) checkDraft(changes []apiv1.ConfigChange) error {
	if len(changes) == 0 {
		return registry.Invalid("changes", "", "must not be empty")
	}
	seen := make(map[config.Key]bool, len(changes))
	for _, change := range changes {
		k := configplan.KeyOf(change)
		if err := k.Validate(); err != nil {
			return about(k.Group+"/"+k.DataID, err)
		}
		switch {
		case !c.configs.Writer().Drafts(k):
			return rest.Errorf(apiv1.CodeForbidden, "%s may not draft a change of the configuration %s: ask an administrator for rd or rw", c.configs.Name(), k)
		case change.Action == apiv1.ConfigPurge:
			return registry.Invalid("action", change.Action, "cannot be drafted: an administrator erases a history directly")
		case seen[k]:
			return registry.Invalid("changes", k.String(), "is named twice, and a draft has one change for each configuration")
		}
		seen[k] = true
	}
	return nil
}

type draftListInput struct {
	Namespace string `query:"namespace" doc:"All namespaces by default."`
	Decided   bool   `query:"decided" doc:"List the drafts that were approved, discarded or replaced instead: the last 20 of each author, and 500 in all."`
	rest.Paging
}

// listDrafts lists the drafts of which the caller may read every key, the oldest first.
func (handlers) listDrafts(c *call, in *draftListInput) (page apiv1.Page[apiv1.ConfigDraft], _ error) {
	state, err := c.configs.Local(c)
	if err != nil {
		return page, err
	}
	if in.Decided {
		return c.listDecided(state, in)
	}
	selected := state.Drafts().Without(func(d *config.Draft) bool { return in.Namespace != "" && in.Namespace != d.Namespace() })
	return rest.Paginate(in.Paging, slices.Values(selected),
		func(key []byte, d *config.Draft) []byte { return binary.BigEndian.AppendUint64(key, d.ID) },
		func(d *config.Draft) apiv1.ConfigDraft { return c.describeDraft(state, d) })
}

func (c *call) describeDraft(state configservice.View, d *config.Draft) apiv1.ConfigDraft {
	out := c.outlineDraft(d)
	for i, ops := range draft.Changes(d) {
		if err := state.Stale(d, ops); err != nil {
			out.Changes[i].Stale = explain(err).Message
			out.Stale = true
		}
	}
	return out
}

// outlineDraft is what a draft says by itself.
func (c *call) outlineDraft(d *config.Draft) apiv1.ConfigDraft {
	out := apiv1.ConfigDraft{ID: d.ID, Namespace: d.Namespace(), Author: *view.Origin(&d.Author), Reason: d.Reason,
		Time: apiv1.Time(d.Time), Own: c.configs.Reviewer(d).IsAuthor}
	for _, ops := range draft.Changes(d) {
		change := apiv1.ConfigDraftChange{ConfigKey: apiv1.ConfigKey(ops[0].Key), Action: configplan.ActionOf(&ops[0])}
		if gray := ops[len(ops)-1].Gray; gray.Name != "" {
			change.Gray = new(apiv1.ConfigGray(gray))
		}
		if ops[0].IfRevision != nil && !ops[0].Outdated() {
			change.Base = *ops[0].IfRevision
		}
		out.Changes = append(out.Changes, change)
	}
	return out
}

// DraftRef selects one draft.
type DraftRef struct {
	ID uint64 `query:"id" required:"true" example:"412"`
}

func (handlers) discardDraft(c *call, in *DraftRef) (apiv1.Result, error) {
	state, err := c.configs.Confirmed(c)
	if err != nil {
		return apiv1.Result{}, err
	}
	result, err := c.configs.Writer().Discard(c, state, in.ID, c.Request.Origin, c.Request.Optional("reason", ""))
	return apiv1.Result{Index: result.Index, Changed: result.Changed}, in.explain(c, err)
}

// explain words the errors about a draft, and passes others on. One that is gone may have been published, also by the
// caller's own earlier request whose response was lost.
func (r DraftRef) explain(c *call, err error) error {
	switch {
	case errors.Is(err, configservice.ErrNoDraft):
		if decision := c.decisionOn(r.ID); decision != nil {
			return rest.Errorf(apiv1.CodeNotFound, "draft %d %s", r.ID, decision.Text())
		}
		return rest.Errorf(apiv1.CodeNotFound, "there is no draft %d that you may see. It may have been approved or discarded: "+
			"if it was published, `rollcall configs changes` shows versions whose reason begins with \"draft %[1]d\"", r.ID)
	case errors.As(err, new(*draft.Refusal)):
		return rest.Errorf(apiv1.CodeForbidden, "%v", err)
	case errors.Is(err, registry.ErrGuardFailed):
		return rest.Errorf(apiv1.CodePreconditionFailed, "%s", staleText(r.ID, explain(err).Message))
	}
	return err
}
