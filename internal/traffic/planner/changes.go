package planner

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Change is one step of a plan: what one write does to consumers' lists.
type Change interface {
	// apply returns the services whose lists may differ afterwards.
	apply(*world) ([]registry.ServiceKey, error)
}

// repairs reports whether a change, which is yet to be made, takes no instance out of traffic by its nature. The end of a
// drain or a new instance can still leave consumers worse off, as when it ends a failover, but nothing may stand in its way.
func repairs(change Change, w *world) bool {
	switch c := change.(type) {
	case Override:
		hides := c.Values.Drained() || c.Values != nil && c.Values.Weight != nil && *c.Values.Weight == 0
		return w.override(c.Key).Drained() && !hides
	case Register:
		d := w.draft(c.Service)
		i, replaces := d.search(c.Spec.Address)
		return !replaces || !outbox.Usable(d.instances[i])
	case Drain:
		return c.End
	case Minimum:
		return true
	}
	return false
}

// Override replaces the override of a key, which need not have an instance.
type Override struct {
	Key registry.InstanceKey
	// Values is nil to remove the override. Only its weight, enabled flag and metadata count.
	Values *registry.Override
	// EndsEdit also ends the instance's edit.
	EndsEdit bool
}

func (c Override) apply(w *world) ([]registry.ServiceKey, error) {
	d := w.draft(c.Key.Service)
	key := c.Key
	if w.override(key) == nil {
		key = d.spelled(key.Address()).In(key.Service)
	}
	w.overrides[key] = c.Values
	i, found := d.search(key.Address())
	if found {
		in := d.instances[i]
		edit := in.Edit()
		if c.EndsEdit {
			edit = nil
		}
		d.replace(i, w.show(d.key, in.Under(edit, c.Values)))
	}
	return w.selecting(d), nil
}

// Register adds an instance, or replaces its registration. Its edit and override stay.
type Register struct {
	Service registry.ServiceKey
	Spec    registry.Spec
}

func (c Register) apply(w *world) ([]registry.ServiceKey, error) {
	d := w.draft(c.Service)
	w.create(d)
	in := &registry.Instance{Spec: c.Spec}
	override := w.override(c.Spec.In(c.Service))
	i, found := d.search(c.Spec.Address)
	if found {
		d.replace(i, w.show(d.key, in.Under(c.editAfter(d.instances[i].Edit()), override)))
	} else {
		d.insert(i, w.show(d.key, in.Under(nil, override)))
	}
	return w.selecting(d), nil
}

// editAfter follows Apply, where a registration as disabled ends an edit's enabled=true.
func (c Register) editAfter(e *registry.InstanceEdit) *registry.InstanceEdit {
	if c.Spec.Enabled || e == nil || e.Enabled == nil || !*e.Enabled {
		return e
	}
	rest := *e
	rest.Enabled = nil
	return &rest
}

// Deregister removes an instance with its edit and override.
type Deregister struct{ Key registry.InstanceKey }

func (c Deregister) apply(w *world) ([]registry.ServiceKey, error) {
	d := w.draft(c.Key.Service)
	address := d.spelled(c.Key.Address())
	w.overrides[address.In(d.key)] = nil
	i, found := d.search(address)
	if found {
		d.remove(i)
	}
	return w.selecting(d), nil
}

// Minimum sets how many serving instances a service needs. Removing it is the same as 0.
type Minimum struct {
	Service   registry.ServiceKey
	Instances int
}

func (c Minimum) apply(w *world) ([]registry.ServiceKey, error) {
	d := w.draft(c.Service)
	d.minimum = c.Instances
	d.selected = true
	return []registry.ServiceKey{d.key}, nil
}

// Drain sets or ends the standing drain of a parsed selector.
type Drain struct {
	Selector standing.Selector
	End      bool
}

func (c Drain) apply(w *world) (affected []registry.ServiceKey, err error) {
	s := &c.Selector
	w.work += len(w.drains)
	w.drains = w.drains.Without(s)
	if !c.End {
		if err := w.drains.Room(s); err != nil {
			return nil, err
		}
		w.drains = w.drains.With(&standing.Rule{Selector: *s})
	}
	for _, svc := range w.Services(s.Namespace) {
		if s.Covers(svc.Key) {
			affected = append(affected, c.applyTo(w, w.draft(svc.Key))...)
		}
	}
	return affected, nil
}

func (c *Drain) applyTo(w *world, d *draft) []registry.ServiceKey {
	w.work += len(d.instances)
	matched := false
	for i, in := range d.instances {
		staysHeld := !c.End && in.IsWithheld()
		if matched && staysHeld || !c.Selector.Matches(in) {
			continue
		}
		matched = true
		if c.End {
			d.replace(i, w.show(d.key, standing.Released(in)))
		} else {
			d.replace(i, in.Withheld())
		}
	}
	if !matched {
		return nil
	}
	return w.selecting(d)
}

// Fallback replaces the fallback of a scope, or without sources removes it. The rule must have passed fallback.NewRule.
type Fallback struct{ Rule *fallback.Rule }

func (c Fallback) apply(w *world) ([]registry.ServiceKey, error) {
	const workOfRule = 8 // of indexing all rules anew
	next, err := w.fallbacks.With(c.Rule)
	if err != nil {
		return nil, err
	}
	w.work += workOfRule * len(next.All())
	affected := slices.Concat(w.fallbacks.Candidates(c.Rule.Scope, w), next.Candidates(c.Rule.Scope, w))
	w.fallbacks = next
	return affected, nil
}
