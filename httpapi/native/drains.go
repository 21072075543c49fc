package native

import (
	"cmp"
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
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
	terms, err := h.termsFrom(c, in.Body)
	drain := registry.Override{Key: in.Key(), Enabled: new(false), Reason: terms.Reason, Author: terms.Author, Until: terms.Until, Drain: &registry.Drain{}}
	if err := cmp.Or(err, registry.ValidateOverride(drain)); err != nil {
		return apiv1.DrainResult{}, err
	}
	if in.Host {
		return h.step(c, in.Key(), terms)
	}
	return h.change(c, in.Key(), command.OverrideSet{KeepsValues: true}, func(old *registry.Override) (*registry.Override, string) {
		return old.WithDrain(drain), apiv1.Drained
	})
}

func (h drains) end(c *rest.Call, in *DrainRef) (out apiv1.DrainResult, err error) {
	if err := respell(c, &in.InstanceRef, h.overrideIP); err != nil {
		return out, err
	}
	if in.Host {
		out, err = h.step(c, in.Key(), command.HostDrain{End: true})
	} else {
		out, err = h.change(c, in.Key(), command.OverrideSet{KeepsEnabled: true, KeepsValues: true}, func(old *registry.Override) (*registry.Override, string) {
			rest := old.WithoutDrain()
			return rest, outcomeOf(old, rest, true)
		})
	}
	if err == nil && out.Outcome != apiv1.DrainKept {
		err = h.unlessHeld(in.Key())
	}
	return out, err
}

// step makes the change of a host's drain for one key.
func (h drains) step(c *rest.Call, key registry.InstanceKey, drain command.HostDrain) (apiv1.DrainResult, error) {
	return h.change(c, key, command.OverrideSet{KeepsEnabled: drain.End, KeepsValues: true}, func(old *registry.Override) (*registry.Override, string) {
		next := drain.Step(key, old)
		return next, outcomeOf(old, next, drain.End)
	})
}

// outcomeOf names what a drain, or its end, has made of an override. next is old itself if nothing changes.
func outcomeOf(old, next *registry.Override, ends bool) string {
	switch {
	case !ends && next == old:
		return apiv1.AlreadyDrained
	case !ends:
		return apiv1.Drained
	case next != old:
		return apiv1.DrainEnded
	case old.Drained():
		return apiv1.DrainKept
	}
	return apiv1.NotDrained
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
		terms.Host = !old.DrainedSeparately()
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
