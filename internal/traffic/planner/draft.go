package planner

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// tally counts serving instances.
type tally struct {
	serving int
	// clusters are sorted, and have at least one each.
	clusters []clusterCount
}

type clusterCount struct {
	name    string
	serving int
}

func (t *tally) add(cluster string, n int) {
	i, found := slices.BinarySearchFunc(t.clusters, cluster, func(c clusterCount, name string) int { return strings.Compare(c.name, name) })
	if !found {
		t.clusters = slices.Insert(t.clusters, i, clusterCount{name: cluster})
	}
	t.serving += n
	t.clusters[i].serving += n
	if t.clusters[i].serving == 0 {
		t.clusters = slices.Delete(t.clusters, i, i+1)
	}
}

func (t *tally) clusterNames() []string {
	names := make([]string, len(t.clusters))
	for i, c := range t.clusters {
		names[i] = c.name
	}
	return names
}

// endpoint is an address by value, in any cluster.
type endpoint struct {
	ip   string
	port uint16
}

func endpointOf(a registry.Address) endpoint { return endpoint{ipaddr.Canonical(a.IP), a.Port} }

// draft is a service with its own instances after some steps. Its tally follows each change, so that a step need not read the other instances.
type draft struct {
	key registry.ServiceKey
	// original is nil for a service that does not exist before the plan.
	original *registry.Service
	// instances are sorted. They are those of original until copied is set.
	instances []*registry.Instance
	copied    bool
	tally
	minimum int
	// left has the addresses that a step has taken out of traffic.
	left map[endpoint]bool
	// spellings has the stored addresses by their canonical form, once a step has named one that is not stored.
	spellings map[registry.Address]registry.Address
	witness   *registry.Service

	selected, created bool
}

func newDraft(k registry.ServiceKey, original *registry.Service) *draft {
	d := &draft{key: k, original: original}
	if original == nil {
		return d
	}
	d.instances = original.Instances()
	if original.MinInstances != nil {
		d.minimum = *original.MinInstances
	}
	for _, in := range d.instances {
		if outbox.Usable(in) {
			d.add(in.Cluster, 1)
		}
	}
	return d
}

func (d *draft) search(a registry.Address) (int, bool) {
	return slices.BinarySearchFunc(d.instances, a, func(in *registry.Instance, a registry.Address) int { return in.Address.Compare(a) })
}

// spelled is an address as an instance has registered it. Without such an instance it is a.
func (d *draft) spelled(a registry.Address) registry.Address {
	_, found := d.search(a)
	if found {
		return a
	}
	if d.spellings == nil {
		d.spellings = map[registry.Address]registry.Address{}
		for _, in := range slices.Backward(d.instances) {
			d.spellings[canonical(in.Address)] = in.Address
		}
	}
	stored, found := d.spellings[canonical(a)]
	if found {
		return stored
	}
	return a
}

func canonical(a registry.Address) registry.Address {
	a.IP = ipaddr.Canonical(a.IP)
	return a
}

func (d *draft) own() {
	if !d.copied {
		d.instances = slices.Clone(d.instances)
		d.copied = true
	}
}

func (d *draft) insert(i int, in *registry.Instance) {
	d.own()
	d.instances = slices.Insert(d.instances, i, in)
	d.count(nil, in)
}

func (d *draft) replace(i int, in *registry.Instance) {
	d.own()
	d.count(d.instances[i], in)
	d.instances[i] = in
}

func (d *draft) remove(i int) {
	d.own()
	d.count(d.instances[i], nil)
	d.instances = slices.Delete(d.instances, i, i+1)
}

// count takes an instance before and after a step. Either may be nil.
func (d *draft) count(old, next *registry.Instance) {
	switch served, serves := outbox.Usable(old), outbox.Usable(next); {
	case served && !serves:
		d.add(old.Cluster, -1)
		d.noteLeft(old.Address)
	case serves && !served:
		d.add(next.Cluster, 1)
	}
}

// noteLeft skips an address that only the plan has registered. Otherwise plans could probe for the addresses of a source.
func (d *draft) noteLeft(a registry.Address) {
	if d.original == nil || d.original.Instance(a) == nil {
		return
	}
	if d.left == nil {
		d.left = map[endpoint]bool{}
	}
	d.left[endpointOf(a)] = true
}

var anyServing = []*registry.Instance{{Spec: registry.Spec{Enabled: true, Healthy: true, Weight: 1}}}

// standIn has the key of the service and serves, or is nil if the service does not.
func (d *draft) standIn() *registry.Service {
	if d.serving == 0 {
		return nil
	}
	if d.witness == nil {
		d.witness = registry.Assemble(registry.Service{Key: d.key}, anyServing)
	}
	return d.witness
}

func (d *draft) assemble() *registry.Service {
	switch {
	case !d.copied:
		return d.original
	case d.original == nil:
		return registry.Assemble(registry.Service{Key: d.key}, d.instances)
	}
	return registry.Assemble(*d.original, d.instances)
}
