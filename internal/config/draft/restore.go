package draft

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
)

// Restored is a copy of a draft for the configurations that a restore puts in place of the live ones. The change of a key
// stays fresh only if it was so, and the key keeps its contents. The copy has the weight of d, so it is within the limits.
func Restored(d *config.Draft, live, restored *config.View) *config.Draft {
	kept := *d
	kept.Ops = slices.Clone(d.Ops)
	for _, change := range Changes(&kept) {
		key := change[0].Key
		fresh := Stale(d, change, live) == nil && sameContents(live.Get(key), restored.Get(key))
		for i := range change {
			if fresh {
				pin(&change[i], restored.Get(key))
			} else {
				change[i].Outdate()
			}
		}
	}
	return &kept
}

// pin binds an operation to the revisions of a key, since a backup can have the same contents under others.
func pin(op *config.Op, c *config.Config) {
	if present := c.Content(op.Gray.Name); present != nil {
		op.IfRevision = new(present.Revision)
	}
	if source := c.Content(op.Cause.Gray); op.Cause.Kind == config.Promoted && source != nil {
		op.Cause.From = source.Revision
	}
}

func sameContents(a, b *config.Config) bool {
	return slices.EqualFunc(contentsOf(a), contentsOf(b), func(a, b *config.Version) bool { return a.Gray == b.Gray && a.Value == b.Value })
}

func contentsOf(c *config.Config) []*config.Version {
	switch {
	case c == nil:
		return nil
	case c.Formal == nil:
		return c.Grays
	}
	return append([]*config.Version{c.Formal}, c.Grays...)
}
