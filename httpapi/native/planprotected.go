package native

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// takesUnhealthy reports whether a plan leaves a service fewer of the instances that only the protect threshold can hand out.
func (r *planReport) takesUnhealthy(k registry.ServiceKey) bool {
	if !r.Selects(k) {
		return false
	}
	before := countUnhealthy(r.Before(k))
	return before > 0 && countUnhealthy(r.After(k)) < before
}

func countUnhealthy(s *registry.Service) (n int) {
	if s == nil {
		return 0
	}
	for _, in := range s.Instances() {
		if !in.Healthy && in.Enabled && in.Weight > 0 {
			n++
		}
	}
	return n
}

// strands reports whether a plan takes the last instance from one of some consumers. It is for lists in which nothing serves before or
// after, since the protect threshold may show unhealthy instances as healthy, and they may only fail their probes.
func (r *planReport) strands(k registry.ServiceKey, audience []*consumers.Consumer) bool {
	if len(audience) == 0 || !r.takesUnhealthy(k) {
		return false
	}
	type view struct {
		v1       bool
		clusters string
	}
	views := map[view]bool{}
	for _, one := range audience {
		if one.Protocol != consumers.Watch { // a watch shows the real health
			views[view{one.Protocol != consumers.GRPC && !r.V1Compat2, one.Clusters}] = true
		}
	}
	before := r.Before(k).Served()
	after := r.After(cmp.Or(r.Source(k), k))
	for v := range views {
		if hasCallable(before, v.v1, v.clusters) && !hasCallable(after, v.v1, v.clusters) {
			return true
		}
	}
	return false
}

func hasCallable(s *registry.Service, v1 bool, clusters string) bool {
	selection := registry.SelectV2
	if v1 {
		selection = registry.Select
	}
	hosts := selection(s, registry.Query{Clusters: registry.SplitClusters(clusters)}).Hosts
	return slices.ContainsFunc(hosts, func(host registry.Selected) bool { return host.Healthy && host.Weight > 0 })
}
