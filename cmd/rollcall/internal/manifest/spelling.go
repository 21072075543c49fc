package manifest

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// spellings has the stored IPs of each key, by its canonical form.
type spellings map[apiv1.InstanceKey][]string

func canonical(k apiv1.InstanceKey) apiv1.InstanceKey {
	k.IP = ipaddr.Canonical(k.IP)
	return k
}

func (known spellings) add(k apiv1.InstanceKey) {
	value := canonical(k)
	known[value] = append(known[value], k.IP)
}

// resolve gives the keys of a section their stored IPs. An exact match stays, and no two keys become one.
func (known spellings) resolve(s *cli.Session, keys []*apiv1.InstanceKey) {
	taken := addresses{}
	for _, k := range keys {
		taken[*k] = true
	}
	for _, k := range keys {
		ips := known[canonical(*k)]
		if len(ips) == 0 || slices.Contains(ips, k.IP) {
			continue
		}
		stored := *k
		stored.IP = ips[0]
		if !taken[stored] {
			s.Note("%s keeps the spelling %s.", instanceName(*k), stored.IP)
			taken[stored] = true
			*k = stored
		}
	}
}

// respell spells the file's addresses as the cluster does. Otherwise an instance would be there twice, and an override
// would miss its instance.
func (m *manifest) respell(ctx context.Context, s *cli.Session, l *live) error {
	known := spellings{}
	for _, in := range l.Instances {
		known.add(in.InstanceKey)
	}
	var instances, overrides []*apiv1.InstanceKey
	for i := range m.Instances {
		instances = append(instances, &m.Instances[i].InstanceKey)
	}
	known.resolve(s, instances)
	for _, k := range instances {
		known.add(*k)
	}
	for i := range m.Overrides {
		overrides = append(overrides, &m.Overrides[i].InstanceKey)
	}
	if err := known.addRegistered(ctx, s.API, overrides); err != nil {
		return err
	}
	orphans := slices.DeleteFunc(slices.Clone(l.Overrides), func(o override) bool { return known[canonical(o.InstanceKey)] != nil })
	for _, o := range orphans {
		known.add(o.InstanceKey)
	}
	known.resolve(s, overrides)
	return nil
}

// addRegistered adds the instances of the services in which some keys have an IPv6 address, since live has no ephemeral ones.
// Other addresses are too seldom spelled in two ways to pay for that, and the node resolves them when it stores the override.
func (known spellings) addRegistered(ctx context.Context, c *api.Client, keys []*apiv1.InstanceKey) error {
	read := map[apiv1.ServiceKey]bool{}
	for _, k := range keys {
		if read[k.ServiceKey] || !strings.Contains(k.IP, ":") {
			continue
		}
		read[k.ServiceKey] = true
		instances, err := api.List[apiv1.Instance](ctx, c, api.Path("instances"), api.ServiceQuery(k.ServiceKey))
		if err != nil {
			return err
		}
		for _, in := range instances {
			known.add(in.InstanceKey)
		}
	}
	return nil
}
