package manifest

import (
	"errors"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// addresses are the keys that a cluster has. They may keep an ip that only an earlier release
// accepted.
type addresses map[apiv1.InstanceKey]bool

func (l *live) instanceAddresses() addresses {
	known := addresses{}
	for _, in := range l.Instances {
		known[in.InstanceKey] = true
	}
	return known
}

func (known addresses) check(key apiv1.InstanceKey) error {
	if known[key] {
		return nil
	}
	return registry.ValidateIP(key.IP)
}

// checkNewAddresses applies today's rule for an ip to the entries that the cluster does not have.
func (m *manifest) checkNewAddresses(l *live) error {
	known := l.instanceAddresses()
	err := each(m.lines, "instances", m.Instances, "", func(in *instance, _ string) error { return known.check(in.InstanceKey) })
	for _, o := range l.Overrides {
		known[o.InstanceKey] = true
	}
	return errors.Join(err, each(m.lines, "overrides", m.Overrides, "", func(o *override, _ string) error { return known.check(o.InstanceKey) }))
}
