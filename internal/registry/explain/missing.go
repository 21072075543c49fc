package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// MaxNearMisses bounds the suggestions of one answer.
const MaxNearMisses = 5

// NearMiss is something that exists and is close to what was asked for.
type NearMiss struct {
	// Key has no address when only the service is similar.
	Key registry.InstanceKey
	// Differs lists what is different: namespace, group, name, Dubbo version, Dubbo group, cluster, port.
	Differs string
}

// missing explains an instance or service that is not there.
func (n *inquiry) missing() {
	for _, o := range n.view.Overrides {
		if n.q.names(o.Key.Address()) {
			n.Override = cmp.Or(n.Override, o)
		}
	}
	n.editFact(n.retainedEdit())
	n.overrideFact()
	hint := n.suggest()
	last := slices.IndexFunc(n.Events, func(e *timeline.Event) bool {
		return n.q.IP != "" && e.Kind.Removal() || e.Kind == timeline.ServiceDeleted || e.Kind == timeline.CleanedUp
	})
	switch {
	case last >= 0:
		n.conclude(Gone, "%s is gone: %s%s.", n.q.subject(), n.dated(n.Events[last]), hint)
	case n.view.Service == nil:
		n.conclude(UnknownService, "Service %s does not exist%s.", n.q.Service, hint)
	default:
		n.conclude(UnknownInstance, "%s is not registered in %s%s.", n.q.subject(), n.q.Service,
			cmp.Or(hint, ", and the service's recent events show no removal"))
	}
}

// suggest finds the near misses and words the first, to end a sentence with.
func (n *inquiry) suggest() string {
	n.NearMisses = nearMisses(n.view, &n.q)
	if len(n.NearMisses) == 0 {
		return ""
	}
	m := n.NearMisses[0]
	if m.Key.IP == "" {
		return fmt.Sprintf("; there is %s (other %s)", m.Key.Service, m.Differs)
	}
	return fmt.Sprintf("; there is %s in cluster %s of %s (other %s)",
		hostPort(m.Key.IP, m.Key.Port), m.Key.Cluster, m.Key.Service, m.Differs)
}

// nearMisses looks at the services with the same or a similar name that the caller may read. It
// suggests their instances with the IP of the question, then, unless the service of the question
// has instances, the services themselves.
func nearMisses(v View, q *Question) []NearMiss {
	var instances, services []NearMiss
	all, name, family := v.All(), strings.ToLower(q.Service.Name()), Family(q.Service.Name())
	for _, namespace := range all.Namespaces() {
		for _, s := range all.Services(namespace) {
			alike := Similar(name, strings.ToLower(s.Key.Name())) || Family(s.Key.Name()) == family
			if !alike || s.OnlyBorrows() && namespace != q.Service.Namespace || !q.mayRead(s.Key) {
				continue
			}
			before := len(instances)
			for _, in := range s.Instances() {
				if ipaddr.Same(q.IP, in.IP) {
					instances = addMiss(instances, q, in.Address.In(s.Key))
				}
			}
			// An empty namesake in a mirror is nothing that the caller could have meant.
			_, mirrored := q.Mirrors[namespace]
			if len(instances) == before && (!mirrored || s.Len() > 0) && (v.Service == nil || v.Service.Len() == 0) {
				services = addMiss(services, q, registry.InstanceKey{Service: s.Key})
			}
		}
	}
	found := append(instances, services...)
	slices.SortStableFunc(found, func(a, b NearMiss) int { return a.distance(q) - b.distance(q) })
	return slices.Clone(found[:min(len(found), MaxNearMisses)])
}

// distance grows with each difference; another name, another port, which is usually another instance, and a miss
// without the instance weigh more.
func (m NearMiss) distance(q *Question) int {
	d := strings.Count(m.Differs, ",")
	if m.Key.Service.Name() != q.Service.Name() {
		d++
	}
	if strings.HasSuffix(m.Differs, "port") {
		d++
	}
	if !ipaddr.Same(q.IP, m.Key.IP) {
		d += 2
	}
	return d
}

// addMiss appends a key unless it is just what the question names.
func addMiss(list []NearMiss, q *Question, k registry.InstanceKey) []NearMiss {
	var parts []string
	note := func(part string, differs bool) {
		if differs {
			parts = append(parts, part)
		}
	}
	note("namespace", k.Service.Namespace != q.Service.Namespace)
	note("group", k.Service.Group() != q.Service.Group())
	parts = append(parts, Differences(k.Service.Name(), q.Service.Name())...)
	note("cluster", k.IP != "" && q.Cluster != "" && k.Cluster != q.Cluster)
	note("port", k.IP != "" && q.Port != 0 && k.Port != q.Port)
	if len(parts) == 0 {
		return list
	}
	return append(list, NearMiss{Key: k, Differs: strings.Join(parts, ", ")})
}

// Similar tells whether two names are at most one typing error apart: a character more, less or
// different, or two neighbours swapped.
func Similar(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}
