package outline

import (
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Mirrors has the link of each mirror, by namespace.
func (o *Outline) Mirrors() map[string]string { return o.mirrors }

// dropDerived leaves out what follows from fallbacks and links. A mirror's record comes after its instances, so this runs last.
func (o *Outline) dropDerived() {
	maps.DeleteFunc(o.services, func(k registry.ServiceKey, s *service) bool { return s.onlyBorrows || o.mirrors[k.Namespace] != "" })
	maps.DeleteFunc(o.persistent, func(k registry.InstanceKey, _ registration) bool { return o.mirrors[k.Service.Namespace] != "" })
}

// fitsMirrors follows state.State.FitsMirrors.
func (c *comparison) fitsMirrors() error {
	own := map[string]bool{}
	for k := range c.backup.services {
		own[k.Namespace] = true
	}
	for scope := range c.backup.fallbacks {
		own[scope.Namespace] = true
	}
	for _, id := range slices.Sorted(maps.Keys(c.live.mirrors)) {
		if own[id] {
			return fmt.Errorf("the backup has services or a fallback in namespace %s, which is a mirror now; give the mirror of link %s another namespace first",
				id, c.live.mirrors[id])
		}
	}
	return nil
}
