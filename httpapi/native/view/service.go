package view

import (
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// Metadata converts metadata to a map, which is never nil.
func Metadata(m registry.Metadata) map[string]string {
	out := make(map[string]string, len(m))
	for _, p := range m {
		out[p.Key] = p.Value
	}
	return out
}

// ServiceKey converts a key so that its fields, sent as parameters, select the same service.
func ServiceKey(k registry.ServiceKey) apiv1.ServiceKey { return topology.Key(k) }

// Count adds the instances of a service to counts.
func Count(counts *apiv1.Counts, s *registry.Service) {
	counts.Instances += s.Len()
	for _, in := range s.Instances() {
		if in.Healthy {
			counts.Healthy++
		} else {
			counts.Unhealthy++
		}
		if !in.Enabled {
			counts.Disabled++
		}
	}
}

// Service converts a service and counts its instances.
func Service(s *registry.Service) apiv1.Service {
	out := apiv1.Service{
		ServiceKey: ServiceKey(s.Key), ServiceSpec: ServiceSpec(s.ServiceSpec), Manual: s.Manual, MinInstances: s.MinInstances,
		Clusters: []apiv1.ServiceCluster{}, ChangedAt: apiv1.Time(s.Stamp), Revision: s.Revision,
		Tag: tag.Service(s), MinimumTag: tag.Minimum(s.MinInstances),
	}
	for _, c := range s.Clusters {
		out.Clusters = append(out.Clusters, apiv1.ServiceCluster{Name: c.Name, ClusterSpec: ClusterSpec(c), Tag: tag.Cluster(c)})
	}
	Count(&out.Counts, s)
	out.Unavailable = s.Len() > 0 && topology.Serving(s.Served()) == 0
	out.Borrowed = Borrowed(s)
	return out
}

// Borrowed is nil unless a service, which may be nil, falls back to another.
func Borrowed(s *registry.Service) *apiv1.Borrowed {
	source, borrows := s.Source()
	if !borrows {
		return nil
	}
	return &apiv1.Borrowed{From: fallback.From(s), Source: ServiceKey(source), Serving: topology.Serving(s.Served())}
}

// ServiceSpec converts the settings of a service.
func ServiceSpec(s registry.ServiceSpec) apiv1.ServiceSpec {
	return apiv1.ServiceSpec{
		ProtectThreshold: s.ProtectThreshold, Metadata: Metadata(s.Metadata), Selector: s.Selector.Expression}
}

// ClusterSpec converts the settings of a cluster, without the checker's password and headers.
func ClusterSpec(c registry.Cluster) apiv1.ClusterSpec {
	checker := apiv1.Checker{Type: c.Checker.Type, Path: c.Checker.Path, ExpectedCode: c.Checker.ExpectedCode,
		User: c.Checker.User, Command: c.Checker.Command}
	if !c.UseInstancePort {
		checker.Port = c.CheckPort
	}
	return apiv1.ClusterSpec{Checker: checker, Metadata: Metadata(c.Metadata)}
}
