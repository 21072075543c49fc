package native

import (
	"cmp"
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// maxConflicts bounds how often a drain is repeated after somebody else's change came first.
const maxConflicts = 8

type drains struct{ *API }

func (h drains) endpoints() []rest.Endpoint {
	return rest.Tagged("overrides",
		rest.JSON(rest.Put("/drain", "drain", "Take an instance out of traffic; its other overridden values stay", request.UserWrite), h.begin),
		rest.JSON(rest.Delete("/drain", "endDrain", "End a drain", request.UserWrite), h.end),
		rest.JSON(rest.Get("/drain/plan", "planDrain", "Say what a drain or a new weight would do", request.Shared), h.plan),
	)
}

// leveled is what a State may offer besides.
type leveled interface{ FeatureLevel() uint32 }

// separatesDrains reports whether a drain has terms of its own, and any instance can have an edit.
func (a *API) separatesDrains() bool {
	state, has := a.State.(leveled)
	return has && state.FeatureLevel() >= command.LevelLastingEdits
}

// DrainRef is the input of a drain or its undo.
type DrainRef struct {
	rest.InstanceRef
	Host bool `query:"host" doc:"The request is one of those for all instances at an address. It leaves alone what somebody drained separately."`
}

type putDrain struct {
	DrainRef
	Body *apiv1.DrainSpec
}

func (h drains) begin(c *rest.Call, in *putDrain) (apiv1.DrainResult, error) {
	if err := respell(c, &in.InstanceRef, h.instanceIP); err != nil {
		return apiv1.DrainResult{}, err
	}
	if err := unlessBorrowed(c, in.Key()); err != nil {
		return apiv1.DrainResult{}, err
	}
	if h.Inspector.Override(in.Key()) == nil {
		if err := form.UnlessInstanceExists(c.Request, in.Key(), registry.ValidateIP(in.IP)); err != nil {
			return apiv1.DrainResult{}, err
		}
	}
	body, origin := valueOr(in.Body, apiv1.DrainSpec{}), c.Request.Origin.Clean()
	until, err := endOf(apiv1.OverrideSpec{For: body.For, OverrideValues: apiv1.OverrideValues{Until: body.Until}}, h.Now())
	drain := registry.Override{
		Key: in.Key(), Enabled: new(false), Reason: cmp.Or(body.Reason, c.Reason()), Author: cmp.Or(origin.User, origin.Addr), Until: until,
		Drain: &registry.Drain{Host: in.Host},
	}
	if err := cmp.Or(err, registry.ValidateOverride(drain)); err != nil {
		return apiv1.DrainResult{}, err
	}
	return h.change(c, in.Key(), command.OverrideSet{KeepsValues: true}, func(old *registry.Override) (*registry.Override, string) {
		if !in.Host || !old.Drained() {
			return drained(old, drain, h.separatesDrains()), apiv1.Drained
		}
		// A second drain of the host may prolong the first, but never cuts it short.
		if !separate(old) && old.Until != 0 && (until == 0 || until > old.Until) {
			return drained(old, drain, h.separatesDrains()), apiv1.Drained
		}
		return old, apiv1.AlreadyDrained
	})
}

// separate reports whether a drain is known not to be a host's.
func separate(o *registry.Override) bool { return o.Drain != nil && !o.Drain.Host }

// drained is a drain together with the other values of an override, which may be nil.
func drained(old *registry.Override, drain registry.Override, ownTerms bool) *registry.Override {
	if old == nil {
		return &drain
	}
	if old.Drained() || !ownTerms {
		drain.Reason = cmp.Or(drain.Reason, old.Reason)
	}
	if others, left := old.Undrained(); left {
		drain.Weight, drain.Metadata = others.Weight, others.Metadata
		drain.Drain = &registry.Drain{Host: drain.Drain.Host, Reason: others.Reason, Author: others.Author, Until: others.Until}
	}
	return &drain
}

func (h drains) end(c *rest.Call, in *DrainRef) (apiv1.DrainResult, error) {
	if err := respell(c, &in.InstanceRef, h.overrideIP); err != nil {
		return apiv1.DrainResult{}, err
	}
	out, err := h.change(c, in.Key(), command.OverrideSet{KeepsEnabled: true, KeepsValues: true}, func(old *registry.Override) (*registry.Override, string) {
		switch {
		case !old.Drained():
			return old, apiv1.NotDrained
		case in.Host && separate(old):
			return old, apiv1.DrainKept
		}
		if others, left := old.Undrained(); left {
			return &others, apiv1.DrainEnded
		}
		return nil, apiv1.DrainEnded
	})
	if err == nil && out.Outcome != apiv1.DrainKept {
		err = h.unlessHeld(in.Key())
	}
	return out, err
}

// change replaces a key's override by what decide makes of it; nil stands for none. set tells which parts the request leaves alone.
func (h drains) change(
	c *rest.Call, key registry.InstanceKey, set command.OverrideSet, decide func(old *registry.Override) (next *registry.Override, outcome string),
) (out apiv1.DrainResult, err error) {
	for range maxConflicts {
		if err := c.Request.CatchUp(c); err != nil {
			return out, err
		}
		old, revision := h.Inspector.Override(key), uint64(0)
		if old != nil {
			revision = old.Revision
		}
		var next *registry.Override
		var cmd command.Command = command.OverrideClear{Key: key}
		if next, out.Outcome = decide(old); next != nil {
			cmd = command.OverrideSet{Override: *next, KeepsEnabled: set.KeepsEnabled && old.Drained(), KeepsValues: set.KeepsValues}
		}
		// Also what changes nothing is committed, so that the result has an index to wait for.
		if out.Result, err = c.Commit(command.IfRevision(cmd, revision)); !errors.Is(err, registry.ErrGuardFailed) {
			break
		}
	}
	if now := h.Inspector.Override(key); now != nil {
		out.Override = new(view.Override(now))
	}
	return out, err
}

// withDrain gives an override that replaces old, which may be nil, its Drain. With keep, the terms of o are those of its weight
// and metadata, and a drain in force stays as it is.
func withDrain(o registry.Override, old *registry.Override, keep bool) *registry.Override {
	terms := registry.Drain{}
	if o.Weight != nil || len(o.Metadata) > 0 {
		terms = registry.Drain{Reason: o.Reason, Author: o.Author, Until: o.Until}
	}
	sameDrain := old.Drained() && o.Drained() && old.Reason == o.Reason && old.Until == o.Until
	switch {
	case keep && old.Drained():
		terms.Host = !separate(old)
		o.Enabled, o.Reason, o.Author, o.Until, o.Drain = old.Enabled, old.Reason, old.Author, old.Until, &terms
	case sameDrain && (old.Drain == nil || sameValues(old, &o)):
		o.Drain = old.Drain
	case o.Drained():
		terms.Host = sameDrain && old.Drain.Host
		o.Drain = &terms
	}
	return &o
}

func sameValues(a, b *registry.Override) bool {
	return (&registry.Override{Weight: a.Weight, Metadata: a.Metadata}).Equal(&registry.Override{Weight: b.Weight, Metadata: b.Metadata})
}
