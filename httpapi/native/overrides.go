package native

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

type overrides struct{ *API }

func (h overrides) endpoints() []rest.Endpoint {
	read, write := request.Shared, request.UserWrite
	return rest.Tagged("overrides",
		rest.JSON(rest.Get("/overrides", "listOverrides", "List overrides, also of absent instances", read), h.list),
		rest.JSON(rest.Get("/override", "getOverride", "Get an override", read), h.get),
		rest.JSON(rest.Put("/override", "putOverride", "Set or replace an override", write), h.put),
		rest.JSON(rest.Delete("/override", "deleteOverride", "Return to the client's own values", write), h.delete),
	)
}

type overrideQuery struct {
	Scope
	rest.Paging
	IP string `query:"ip" doc:"An IP, or IP:PORT."`
}

// overridesIn lists the overrides of a scope that the caller may read, by key.
func (a *API) overridesIn(c *rest.Call, scope Scope) []*registry.Override {
	visible := scope.visible(c)
	return slices.DeleteFunc(a.Inspector.Overrides(), func(o *registry.Override) bool { return !visible(o.Key.Service) })
}

func (h overrides) list(c *rest.Call, q *overrideQuery) (apiv1.Page[apiv1.Override], error) {
	key := func(b []byte, o *registry.Override) []byte { return appendInstanceKey(b, o.Key) }
	elsewhere := func(o *registry.Override) bool { return !fitsAddress(q.IP, o.Key.IP, o.Key.Port) }
	found := slices.DeleteFunc(h.overridesIn(c, q.Scope), elsewhere)
	return rest.Paginate(q.Paging, slices.Values(found), key, view.Override)
}

func (h overrides) get(c *rest.Call, in *rest.InstanceRef) (apiv1.Override, error) {
	in.IP = h.overrideIP(in.Key())
	o := h.Inspector.Override(in.Key())
	if o == nil {
		return apiv1.Override{}, notFound("override", in.Key())
	}
	c.SetETag(o.Revision)
	return view.Override(o), nil
}

type putOverride struct {
	InstanceChange
	KeepDrain bool `query:"keepDrain" doc:"A drain in force stays as it is; the reason and time limit are those of the weight and metadata."`
	Body      apiv1.OverrideSpec
}

func (h overrides) put(c *rest.Call, in *putOverride) (apiv1.Result, error) {
	if err := respell(c, &in.InstanceRef, h.newOverrideIP); err != nil {
		return apiv1.Result{}, err
	}
	if err := unlessBorrowed(c, in.Key()); err != nil {
		return apiv1.Result{}, err
	}
	if h.Inspector.Override(in.Key()) == nil {
		if err := form.UnlessInstanceExists(c.Request, in.Key(), registry.ValidateIP(in.IP)); err != nil {
			return apiv1.Result{}, err
		}
	}
	until, err := endOf(in.Body, h.Now())
	origin := c.Request.Origin.Clean()
	o := registry.Override{
		Key: in.Key(), Weight: in.Body.Weight, Enabled: in.Body.Enabled, Metadata: metadataOf(in.Body.Metadata),
		Reason: cmp.Or(in.Body.Reason, c.Reason()), Author: cmp.Or(origin.User, origin.Addr), Until: until,
	}
	if err := cmp.Or(err, registry.ValidateOverride(o)); err != nil {
		return apiv1.Result{}, err
	}
	if in.KeepDrain && in.IfMatch == "" {
		kept, err := drains(h).change(c, in.Key(), command.OverrideSet{KeepsEnabled: true}, func(old *registry.Override) (*registry.Override, string) {
			return withDrain(o, old, true), ""
		})
		return kept.Result, err
	}
	if revision, _ := in.Revision(); revision != nil && *revision != 0 && valueOr(h.Inspector.Override(in.Key()), o).Revision < *revision {
		if err := c.Request.CatchUp(c); err != nil {
			return apiv1.Result{}, err
		}
	}
	old := h.Inspector.Override(in.Key())
	return in.Commit(c, command.OverrideSet{Override: *withDrain(o, old, in.KeepDrain), KeepsEnabled: in.KeepDrain && old.Drained()})
}

// endOf is when an override ends, in milliseconds since 1970; 0 means never.
func endOf(spec apiv1.OverrideSpec, now time.Time) (int64, error) {
	switch {
	case spec.For != 0 && !spec.Until.IsZero():
		return 0, registry.Invalid("for", spec.For.String(), "cannot be given together with until")
	case spec.For < 0:
		return 0, registry.Invalid("for", spec.For.String(), "must be positive")
	case spec.For > 0:
		return now.Add(time.Duration(spec.For)).UnixMilli(), nil
	case spec.Until.IsZero():
		return 0, nil
	case !spec.Until.After(now):
		return 0, registry.Invalid("until", spec.Until.Format(time.RFC3339), "must be in the future")
	}
	return spec.Until.UnixMilli(), nil
}

type deleteOverride struct {
	InstanceChange
	Edit bool `query:"edit" doc:"Also undo the updates through the Nacos API."`
}

func (h overrides) delete(c *rest.Call, in *deleteOverride) (apiv1.Result, error) {
	if err := respell(c, &in.InstanceRef, h.overrideIP); err != nil {
		return apiv1.Result{}, err
	}
	cleared, err := in.Commit(c, command.OverrideClear{Key: in.Key()})
	if err != nil || !in.Edit || h.State.IsMirror(in.Key().Service.Namespace) { // a mirror has no edits
		return cleared, err
	}
	had := h.State.Instance(in.Key()).Edit() != nil
	ended, err := c.Commit(command.Patch{Key: in.Key(), Lasting: true})
	if errors.Is(err, registry.ErrInstanceNotFound) {
		return cleared, nil
	}
	ended.Changed = ended.Changed || had || cleared.Changed
	return ended, err
}
