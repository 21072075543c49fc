package instances

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// takesEdits reports whether a change of the key's values goes into its edit instead of a
// claim. That is so where a gRPC client would overwrite the claim, or an edit would hide it.
func takesEdits(t *txn.Tx, key registry.InstanceKey) bool {
	if !t.State.Rules().KeepsEdits() {
		return false
	}
	in := t.Instances.Get(key)
	return in != nil && in.OverGRPC || claimedBySession(t, key) || t.Edits.Get(key) != nil
}

func claimedBySession(t *txn.Tx, key registry.InstanceKey) bool {
	in := t.Instances.Get(key)
	return in != nil && (in.Session != "" ||
		slices.ContainsFunc(t.State.Covered[key], func(c table.Claim) bool { return c.Session != "" }))
}

// patchOf is an update of all of a spec's fields, of which the request named some.
func patchOf(k registry.ServiceKey, s registry.Spec, named command.Fields) *command.Patch {
	return &command.Patch{
		Key: s.In(k), Weight: &s.Weight, Enabled: &s.Enabled, Healthy: &s.Healthy, App: &s.App, Metadata: &s.Metadata,
		Named: named,
	}
}

// edit adds the fields that a patch names to the key's edit.
func edit(t *txn.Tx, p *command.Patch) command.Result { return addTo(t, currentEdit(t, p.Key), p) }

// addTo adds the fields that a patch names to e, and makes that the key's edit.
func addTo(t *txn.Tx, e registry.InstanceEdit, p *command.Patch) command.Result {
	named, known := cmp.Or(p.Named, command.AllFields), knownOf(t, p.Key)
	// An edit's health counts only under a session.
	ownHealth := named&command.FieldHealthy != 0 && p.Healthy != nil && t.State.Rules().LastingEdits() && known.own != nil && !claimedBySession(t, p.Key)
	if ownHealth {
		named &^= command.FieldHealthy
	}
	if named&command.FieldWeight != 0 && p.Weight != nil {
		weight := *p.Weight
		if weight > 0 {
			weight = registry.ClampWeight(weight)
		}
		e.Weight = known.weight(e.Weight, weight)
	}
	if named&command.FieldEnabled != 0 {
		e.Enabled = switched(t, p.Key, e.Enabled, p.Enabled, func(s *registry.Spec) bool { return s.Enabled })
	}
	if named&command.FieldHealthy != 0 {
		e.Healthy = switched(t, p.Key, e.Healthy, p.Healthy, func(s *registry.Spec) bool { return s.Healthy })
	}
	if named&command.FieldApp != 0 {
		e.App = cmp.Or(p.App, e.App)
	}
	if named&command.FieldMetadata != 0 && p.Metadata != nil {
		known.setKeys(&e, *p.Metadata)
	}
	known.dropRepeats(&e, p, named)
	dateEdit(t, &e, p, named)
	if err := e.Validate(); err != nil {
		return t.Refuse(err)
	}
	changed := ownHealth && requestHealth(t, p.Key, *p.Healthy)
	return t.Done(t.Edits.Set(e) || changed)
}

// switched is the edit of a flag after a request gave it a value. Switching it on where every claim
// has it on only lifts the edit, so that the client can still take itself out of traffic.
func switched(t *txn.Tx, key registry.InstanceKey, edited, given *bool, claimed func(*registry.Spec) bool) *bool {
	if given == nil || !*given {
		return cmp.Or(given, edited)
	}
	in := t.Instances.Get(key)
	if in != nil && !claimed(&in.Spec) ||
		slices.ContainsFunc(t.State.Covered[key], func(c table.Claim) bool { return !claimed(&c.Spec) }) {
		return given
	}
	return nil
}

// currentEdit is a copy of the key's edit, empty when it has none.
func currentEdit(t *txn.Tx, key registry.InstanceKey) registry.InstanceEdit {
	if e := t.Edits.Get(key); e != nil {
		return *e
	}
	return registry.InstanceEdit{Key: key}
}

// batchEdit is the edit of an instance after a metadata batch.
func batchEdit(t *txn.Tx, c *command.MetadataBatch, in *registry.Instance) (registry.InstanceEdit, error) {
	e := currentEdit(t, in.In(c.Service))
	if !c.Delete || !c.Lasting { // a lasting deletion sets nothing
		e.SetAt.Metadata = t.Dated(t.Index)
	}
	switch {
	case c.Delete && c.Lasting:
		e.Metadata = e.Metadata.Without(c.Metadata)
	case c.Delete:
		removeKeys(&e, c.Metadata, in.Metadata)
	default:
		if err := checkLastingKeys(in, c.Metadata); c.Lasting && err != nil {
			return e, err
		}
		knownOf(t, e.Key).setKeys(&e, c.Metadata)
	}
	return e, e.Validate()
}

// removeKeys takes keys out of an edit, and hides those that the client registered itself.
func removeKeys(e *registry.InstanceEdit, keys, registered registry.Metadata) {
	var hidden registry.Metadata
	for _, p := range keys {
		if _, found := registered.Get(p.Key); found {
			hidden = append(hidden, registry.Pair{Key: p.Key})
		}
	}
	e.Metadata, e.Removed = e.Metadata.Without(keys), e.Removed.Merge(hidden)
}
