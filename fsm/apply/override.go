package apply

import (
	"fmt"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

func overrideSet(t *txn.Tx, c command.OverrideSet) command.Result {
	if err := registry.ValidateOverride(c.Override); err != nil {
		return t.Refuse(err)
	}
	before := t.State.Overrides.Get(c.Override.Key)
	dateOverride(t, &c, before)
	switch {
	case before != nil && before.Equal(&c.Override):
		t.Overrides.Renew(c.Override)
		return t.Done(false)
	case before == nil && t.State.Overrides.Len() >= registry.MaxOverrides:
		return t.Refuse(tooManyOverrides(c.Override.Key))
	}
	t.Overrides.Set(c.Override)
	return t.Done(true)
}

func tooManyOverrides(key registry.InstanceKey) error {
	return registry.Invalid("override", key.String(), fmt.Sprintf("the limit of %d overrides is reached: clear those that are unused", registry.MaxOverrides))
}

// dateOverride gives each part of a command's override its age. before may be nil.
func dateOverride(t *txn.Tx, c *command.OverrideSet, before *registry.Override) {
	c.Override.EnabledAt = t.Dated(t.Index)
	c.Override.ValuesAt = t.Dated(t.Index)
	if before != nil && c.KeepsEnabled {
		c.Override.EnabledAt = before.EnabledAt
	}
	if before != nil && c.KeepsValues {
		c.Override.ValuesAt = before.ValuesAt
	}
}

func overrideClear(t *txn.Tx, c command.OverrideClear) command.Result {
	return t.Done(t.Overrides.Clear(c.Key, timeline.ByRequest))
}

func overrideExpire(t *txn.Tx, c command.OverrideExpire) command.Result {
	if c.Term != t.Term {
		return t.Refuse(registry.ErrGuardFailed.Because(fmt.Sprintf("entry belongs to term %d", t.Term)))
	}
	changed := false
	for range command.MaxExpired {
		o := t.State.Overrides.Due(c.Now)
		if o == nil {
			break
		}
		if rest, left := o.After(c.Now); left {
			t.Timeline.Cause = timeline.ByExpiry
			t.Overrides.Set(rest)
		} else {
			t.Overrides.Clear(o.Key, timeline.ByExpiry)
		}
		changed = true
	}
	ended := expireStandingDrain(t, c.Now)
	return t.Done(changed || ended)
}
