package nativeconfigs

import (
	"errors"
	"fmt"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

type changeInput struct{ Body apiv1.ConfigChanges }

func (h handlers) change(c *call, in *changeInput) (out apiv1.ConfigResult, err error) {
	if len(in.Body.Changes) == 0 {
		return out, registry.Invalid("changes", "", "must not be empty")
	}
	p, err := h.planAll(c, in.Body, toCommit)
	if err != nil {
		return out, c.withDraftHint(err)
	}
	var ops []config.Op
	differs := false
	for _, s := range p.steps {
		if s.Err != nil {
			return out, about(s.Key.Group+"/"+s.Key.DataID, s.Err)
		}
		ops = append(ops, s.Ops...)
		differs = differs || s.Changes() || p.purgesDrafts(s)
	}
	out.Index = c.Request.Index
	if differs {
		if err := c.reserveWrites(ops); err != nil {
			return out, err
		}
		if out.Result, err = c.write(ops); err != nil {
			return out, beyondOneWrite(ops, err)
		}
		p.committed(p.steps)
	}
	return p.result(out.Result), nil
}

func (p *planning) result(written apiv1.Result) apiv1.ConfigResult {
	revisions := rest.Map(p.steps, func(s *configplan.Step) uint64 { return s.Revision })
	return apiv1.ConfigResult{Result: written, Revisions: revisions, ConfigPlan: p.describe()}
}

// purgesDrafts reports whether a step erases a key that drafts name. The key itself may hold nothing.
func (p *planning) purgesDrafts(s *configplan.Step) bool {
	if s.Action != apiv1.ConfigPurge {
		return false
	}
	target, err := p.c.configs.Writer().Target(config.Purge, s.Key)
	return err == nil && p.state.Drafted(target)
}

// withDraftHint tells a caller who may not publish a key, but may draft it, how to go on. It passes other errors on.
func (c *call) withDraftHint(err error) error {
	denied, is := errors.AsType[*configservice.Denied](err)
	if !is || !denied.Write || denied.Key.DataID == "" || !c.configs.Writer().Drafts(denied.Key) {
		return err
	}
	return rest.Errorf(apiv1.CodeForbidden, "%s may not change the configuration %s, %s", c.configs.Name(), denied.Key, DraftHint)
}

// beyondOneWrite words the limits of a write in the terms of the request, and passes other errors on.
func beyondOneWrite(ops []config.Op, err error) error {
	v, ok := errors.AsType[*config.Violation](err)
	if !ok || v.Field != "operations" {
		return err
	}
	var cause string
	switch v.Problem {
	case config.TooLong:
		cause = fmt.Sprintf("the contents, names and attributes of the changes have %d bytes together, more than the limit of %d (%d MiB)",
			config.Write{Ops: ops}.Size(), v.Limit, v.Limit>>20)
	case config.TooMany:
		cause = fmt.Sprintf("with each promotion as two, the changes count as %d, more than the limit of %d", len(ops), v.Limit)
	default:
		return err
	}
	return &apiv1.Error{Code: apiv1.CodeInvalid, Field: "changes", Message: "nothing was stored: " + cause + "; split them among several requests"}
}

// committed corrects steps that have been written. The write is done, so no error may be reported any more.
func (p *planning) committed(steps []*configplan.Step) {
	now, err := p.c.configs.Local(p.c)
	if err != nil {
		return
	}
	for _, s := range steps {
		if target, err := p.c.configs.Writer().Target(config.Put, s.Key); err == nil {
			s.Committed(now.Present(target))
		} else if entry, err := p.c.configs.Open(s.Key); err == nil { // an approver
			s.Committed(now.Get(entry))
		}
	}
}

// reserveWrites reserves the memory of the costliest of some writes, so that none is refused after another took effect.
func (c *call) reserveWrites(writes ...[]config.Op) error {
	cost := 0
	for _, ops := range writes {
		cost = max(cost, configservice.WritingCost(config.Write{Ops: ops}))
	}
	return c.Request.HoldMore(int64(cost))
}

func (c *call) write(ops []config.Op) (apiv1.Result, error) {
	result, err := c.configs.Writer().Write(c, config.Write{Author: c.Request.Origin, Reason: c.Request.Optional("reason", ""), Ops: ops})
	return apiv1.Result{Index: result.Index, Changed: result.Changed}, err
}
