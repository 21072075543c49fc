package outline

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func (c *comparison) drained(o *Outline, k registry.InstanceKey) bool {
	return c.inForce(o.overrides[k]).drains || c.inForce(o.edits[k]).drains
}

// replacedDrains notes the drains that only one side of an exact restore has.
func (c *comparison) replacedDrains() {
	keys := slices.Concat(keysOf(c.live.overrides, c.backup.overrides), keysOf(c.live.edits, c.backup.edits))
	slices.SortFunc(keys, registry.InstanceKey.Compare)
	for _, k := range slices.Compact(keys) {
		switch present, saved := c.drained(c.live, k), c.drained(c.backup, k); {
		case present && !saved:
			c.EndedDrains = append(c.EndedDrains, k)
		case saved && !present:
			c.RevivedDrains = append(c.RevivedDrains, k)
		}
	}
}

// switched notes whether consumers would gain or lose a persistent instance that both sides have.
func (c *comparison) switched(k registry.InstanceKey, present, saved registration) {
	overlays := c.backup
	if c.drainPins(k) {
		overlays = c.live
	}
	switch before, after := c.enabled(k, present, c.live), c.enabled(k, saved, overlays); {
	case after && !before:
		c.Enabled = append(c.Enabled, k)
	case before && !after:
		c.Disabled = append(c.Disabled, k)
	}
}

// enabled is the flag that consumers see: an override hides an edit, and that hides the registration.
func (c *comparison) enabled(k registry.InstanceKey, r registration, overlays *Outline) bool {
	for _, o := range []overlay{c.inForce(overlays.overrides[k]), c.inForce(overlays.edits[k])} {
		if o.drains || o.enables {
			return o.enables
		}
	}
	return r.enabled
}
