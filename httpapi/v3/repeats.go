package v3

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// beneath is what a request's values are compared with. Deployment hooks read an instance and send all of it back,
// which must not freeze it, so a value that the instance has without its override is not overridden.
type beneath struct {
	own registry.Spec
	// pinned is an override that an operator made elsewhere. Its values stay when a request repeats them, even
	// if they equal the client's.
	pinned registry.Override
}

func beneathOverride(in *registry.Instance) beneath {
	b := beneath{own: in.Edited().Spec}
	if o := in.Override(); o != nil && o.Reason != overrideReason {
		b.pinned = *o
	}
	return b
}

// unlessOwn is the overridden value of a field after a request gave one.
func unlessOwn[T comparable](given, own T, pinned *T) *T {
	if given == own && (pinned == nil || *pinned != given) {
		return nil
	}
	return &given
}

func (b beneath) weight(given float64) *float64 {
	return unlessOwn(given, b.own.Weight, b.pinned.Weight)
}

// enabled keeps every drain: the client may enable itself at any time.
func (b beneath) enabled(given bool) *bool {
	if !given {
		return &given
	}
	return unlessOwn(given, b.own.Enabled, b.pinned.Enabled)
}

// metadata is next without the given pairs that the instance has anyway.
func (b beneath) metadata(next, given registry.Metadata) registry.Metadata {
	return next.Without(slices.DeleteFunc(slices.Clone(given), func(p registry.Pair) bool {
		own, registered := b.own.Metadata.Get(p.Key)
		pin, pinned := b.pinned.Metadata.Get(p.Key)
		return !registered || own != p.Value || pinned && pin == p.Value
	}))
}
