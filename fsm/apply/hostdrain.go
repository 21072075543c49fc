package apply

import (
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

func hostDrain(t *txn.Tx, c command.HostDrain) command.Result {
	if c.End {
		return endHostDrain(t, c)
	}
	var drains []registry.Override
	room := registry.MaxOverrides - t.State.Overrides.Len()
	for _, key := range c.Keys {
		if t.Instances.Get(key) == nil { // it has just left, and a drain would wait for the next process at its address
			continue
		}
		old := t.State.Overrides.Get(key)
		if old == nil {
			room--
		}
		if old == nil && room < 0 {
			return t.Refuse(tooManyOverrides(key))
		}
		drain := *c.Step(key, old)
		if err := registry.ValidateOverride(drain); err != nil {
			return t.Refuse(err)
		}
		drains = append(drains, drain)
	}
	changed := false
	for _, drain := range drains {
		result := overrideSet(t, command.OverrideSet{Override: drain, KeepsValues: true})
		changed = changed || result.Changed
	}
	return t.Done(changed)
}

func endHostDrain(t *txn.Tx, c command.HostDrain) command.Result {
	changed := false
	for _, key := range c.Keys {
		old := t.State.Overrides.Get(key)
		rest := c.Step(key, old)
		switch rest {
		case old:
			continue
		case nil:
			t.Overrides.Clear(key, timeline.ByRequest)
		default:
			overrideSet(t, command.OverrideSet{Override: *rest, KeepsEnabled: true, KeepsValues: true})
		}
		changed = true
	}
	return t.Done(changed)
}
