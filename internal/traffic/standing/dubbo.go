package standing

import "github.com/rollcall-io/rollcall/internal/registry"

// HalfHeld finds a Dubbo provider that a selector holds only by its interfaces. Dubbo 3 also registers an instance for the
// application, which consumers prefer, and copies a label there only from dubbo.labels. Pass all services of the namespace.
// Only plans and waits use it.
func (s *Selector) HalfHeld(services []*registry.Service) (key registry.InstanceKey, found bool) {
	type process struct {
		application, ip string
		port            uint16
	}
	serving := map[process]registry.InstanceKey{}
	for _, svc := range services {
		for _, in := range svc.Instances() {
			if _, isApplication := in.Metadata.Get("dubbo.metadata.storage-type"); isApplication && in.Enabled && !(s.Covers(svc.Key) && s.Matches(in)) {
				serving[process{svc.Key.Name(), in.IP, in.Port}] = in.In(svc.Key)
			}
		}
	}
	if len(serving) == 0 {
		return key, false
	}
	for _, svc := range services {
		for _, in := range svc.Instances() {
			application, _ := in.Metadata.Get("application")
			if key, found := serving[process{application, in.IP, in.Port}]; found && s.Covers(svc.Key) && s.Matches(in) {
				return key, true
			}
		}
	}
	return key, false
}
