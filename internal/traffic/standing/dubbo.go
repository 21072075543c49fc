package standing

import (
	"slices"

	"github.com/rollcall-io/rollcall/registry"
)

// Unlabelled finds a Dubbo provider that a selector holds only by its interfaces. Dubbo 3 also registers an instance for the
// application, which consumers prefer, and copies a label there only from dubbo.labels. Only plans and waits use it.
func (s *Selector) Unlabelled(services []*registry.Service) (key registry.InstanceKey, found bool) {
	type process struct{ application, ip string }
	serving := map[process]registry.InstanceKey{}
	for _, svc := range services {
		for _, in := range svc.Instances() {
			if _, isApplication := in.Metadata.Get("dubbo.metadata.storage-type"); isApplication && in.Enabled && s.lacksKey(in) {
				serving[process{svc.Key.Name(), in.IP}] = in.In(svc.Key)
			}
		}
	}
	if len(serving) == 0 {
		return key, false
	}
	for _, svc := range services {
		for _, in := range svc.Instances() {
			application, _ := in.Metadata.Get("application")
			if key, found := serving[process{application, in.IP}]; found && s.Matches(in) {
				return key, true
			}
		}
	}
	return key, false
}

// lacksKey reports whether an instance has no value at all for a metadata key that the selector demands.
func (s *Selector) lacksKey(in *registry.Instance) bool {
	return slices.ContainsFunc(s.conditions, func(c condition) bool {
		_, has := in.Metadata.Get(c.key)
		return c.field == metadata && !c.negated && !has
	})
}
