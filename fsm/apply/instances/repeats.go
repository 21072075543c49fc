package instances

import (
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// known are the values that an instance has without its edit. Deployment hooks read an instance and send all of it
// back, which must not freeze it: a value that repeats the client's ends the edit of that field, and one that
// repeats the override's leaves the edit alone, or it would outlive the override.
type known struct {
	// own is nil where every value counts as an edit: below the feature level, and without an instance.
	own      *registry.Instance
	override registry.Override
}

func knownOf(t *txn.Tx, key registry.InstanceKey) (k known) {
	if !t.State.Rules().IgnoresRepeatedValues() {
		return k
	}
	k.own = t.Instances.Get(key)
	if o := t.State.Overrides.Get(key); o != nil {
		k.override = *o
	}
	return k
}

// weight is the edit of the weight after a request gave one.
func (k known) weight(edited *float64, given float64) *float64 {
	switch {
	case k.own == nil:
	case given == k.own.Weight:
		return nil
	case k.override.Weight != nil && given == registry.ClampWeight(*k.override.Weight):
		return edited
	}
	return &given
}

// dropRepeats ends the edits of health and application that a patch has just set to the client's values.
func (k known) dropRepeats(e *registry.InstanceEdit, p *command.Patch, named command.Fields) {
	if k.own == nil {
		return
	}
	if named&command.FieldHealthy != 0 && p.Healthy != nil && !*p.Healthy && !k.own.Healthy {
		e.Healthy = nil
	}
	if named&command.FieldApp != 0 && p.App != nil && *p.App == k.own.App {
		e.App = nil
	}
}

// setKeys adds the pairs of a request to an edit.
func (k known) setKeys(e *registry.InstanceEdit, pairs registry.Metadata) {
	var edited, repeated registry.Metadata
	for _, p := range pairs {
		switch {
		case k.own != nil && holds(k.own.Metadata, p):
			repeated = append(repeated, p)
		case k.own == nil || !holds(k.override.Metadata, p):
			edited = append(edited, p)
		}
	}
	e.Metadata, e.Removed = e.Metadata.Merge(edited), e.Removed.Without(edited)
	if len(repeated) > 0 {
		e.Metadata, e.Removed = e.Metadata.Without(repeated), e.Removed.Without(repeated)
	}
}

func holds(m registry.Metadata, p registry.Pair) bool {
	value, found := m.Get(p.Key)
	return found && value == p.Value
}
