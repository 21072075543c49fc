package command

import "github.com/rollcall-io/rollcall/internal/registry"

// HostDrain drains the instances of one host together, or ends those drains. It applies whole or not at all: it is
// ErrInvalid if one override would be. Step has the rule for each key.
type HostDrain struct {
	Keys []registry.InstanceKey
	End  bool
	// Reason, Author and Until are the terms of the drain, as in registry.Override.
	Reason, Author string
	Until          int64
}

// CommandKind is KindHostDrain.
func (HostDrain) CommandKind() Kind { return KindHostDrain }

// Step returns the override that takes the place of old at a key. Nil stands for none, and old itself for no change.
// A drain that somebody has set separately stays. A second drain of the host may prolong the first, but never cuts it short.
func (c HostDrain) Step(key registry.InstanceKey, old *registry.Override) *registry.Override {
	switch {
	case old.DrainedSeparately():
		return old
	case c.End:
		return old.WithoutDrain()
	case old.Drained() && !c.outlasts(old):
		return old
	}
	return old.WithDrain(registry.Override{Key: key, Reason: c.Reason, Author: c.Author, Until: c.Until, Drain: &registry.Drain{Host: true}})
}

func (c HostDrain) outlasts(o *registry.Override) bool {
	return o.Until != 0 && (c.Until == 0 || c.Until > o.Until)
}
