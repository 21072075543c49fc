package instances

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// This file has the rules for how a lasting edit begins and ends.

// lastingPatch applies a command.Patch with Lasting.
func lastingPatch(t *txn.Tx, p command.Patch) command.Result {
	in := t.Instances.Get(p.Key)
	switch {
	case in == nil && t.Edits.Get(p.Key) == nil:
		return t.Refuse(registry.ErrInstanceNotFound)
	case in == nil: // nothing shows which values only repeat the next client's
		p.Weight, p.Metadata = nil, nil
	case p.Metadata != nil:
		if err := checkLastingKeys(in, *p.Metadata); err != nil {
			return t.Refuse(err)
		}
	}
	e, named := currentEdit(t, p.Key), cmp.Or(p.Named, command.AllFields)
	if named&command.FieldWeight != 0 && p.Weight == nil {
		e.Weight = nil
	}
	if named&command.FieldEnabled != 0 && p.Enabled == nil {
		e.Enabled = nil
	}
	if named&command.FieldHealthy != 0 && p.Healthy == nil {
		e.Healthy = nil
	}
	if named&command.FieldApp != 0 && p.App == nil {
		e.App = nil
	}
	if named&command.FieldMetadata != 0 && !p.Merge {
		keepOnly(&e, p.Metadata)
	}
	return addTo(t, e, &p)
}

// keepOnly ends the edit of each metadata key that is not given. A key that the edit hides stays hidden while any are.
func keepOnly(e *registry.InstanceEdit, given *registry.Metadata) {
	if given == nil {
		e.Metadata, e.Removed = nil, nil
		return
	}
	e.Metadata = e.Metadata.Without(e.Metadata.Without(*given))
}

// checkLastingKeys refuses new values for the keys that act only in a registration.
func checkLastingKeys(in *registry.Instance, given registry.Metadata) error {
	return registry.ValidateOverlayKeys(slices.DeleteFunc(slices.Clone(given), func(p registry.Pair) bool { return holds(in.Metadata, p) }))
}

// endEnabling ends the enabled=true of a key's edit, and reports whether a client can see a change.
func endEnabling(t *txn.Tx, key registry.InstanceKey) (visible bool) {
	e := currentEdit(t, key)
	if e.Enabled == nil || !*e.Enabled {
		return false
	}
	e.Enabled = nil
	return t.Edits.Set(e)
}
