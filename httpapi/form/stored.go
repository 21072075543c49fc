package form

import (
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// UnlessInstanceExists waives the refusal of an ip that an earlier release accepted; see
// UnlessServiceExists.
func UnlessInstanceExists(r *request.Context, key registry.InstanceKey, refusal error) error {
	if refusal == nil || !registry.LegacyIP(key.IP) {
		return refusal
	}
	return unless(r, refusal, func() bool { return r.Catalog.Service(key.Service).Holds(key.Address()) })
}

// UnlessAddressExists waives the refusal of an ip that the service has, on any port and in any cluster.
func UnlessAddressExists(r *request.Context, key registry.ServiceKey, ip string, refusal error) error {
	if registry.ValidateStoredIP(ip) != nil {
		return refusal
	}
	return unless(r, refusal, func() bool {
		s := r.Catalog.Service(key)
		return s != nil && slices.ContainsFunc(s.Instances(), func(in *registry.Instance) bool { return in.IP == ip })
	})
}

// CheckSpec is registry.ValidateSpec, except that an instance that exists keeps its ip.
func CheckSpec(r *request.Context, key registry.ServiceKey, spec registry.Spec) (bad []string, err error) {
	if err := UnlessInstanceExists(r, spec.In(key), registry.ValidateIP(spec.IP)); err != nil {
		return nil, err
	}
	return registry.ValidateLoggedSpec(spec)
}

// CheckStoredTarget is CheckTarget, except that an instance that exists keeps its ip.
func CheckStoredTarget(r *request.Context, key registry.ServiceKey, a registry.Address) error {
	return UnlessInstanceExists(r, a.In(key), CheckTarget(key, a))
}
