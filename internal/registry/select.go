package registry

import (
	"slices"
	"strings"
)

// Query says which instances of a service a client wants.
type Query struct {
	// Clusters to look in; none means all. Unknown names are skipped.
	Clusters []string
	// HealthyOnly leaves the unhealthy out.
	HealthyOnly bool
}

// Selected is one instance of an answer with the health that it is shown with.
type Selected struct {
	*Instance
	// Healthy is the health shown: the real one, or true under the protect rule.
	Healthy bool
}

// Selection is the answer to a Query.
type Selection struct {
	// Found is the number of instances in the clusters asked for, disabled ones and
	// unhealthy ones included: 0 makes a list answer take its "no instance" form.
	Found int
	// Protected tells whether the protect rule showed unhealthy instances as healthy.
	Protected bool
	// Hosts are what is shown, unhealthy ones first, then in the order of addresses.
	Hosts []Selected
}

// Select applies the rules of an instance list (Nacos 1.4.7, InstanceController.doSrvIpxt):
// of the clusters' instances, disabled ones counted, if the healthy share is at most the
// service's protect threshold, all are shown as healthy (with the default threshold of
// 0: when none is healthy). Then healthyOnly drops the unhealthy ones, and disabled
// ones are left out last. The ratio is taken in 32-bit floats, as there. Instances that a standing drain
// withholds are not counted, or stopping a drained zone would show the dead instances of the others as healthy.
func Select(s *Service, q Query) Selection {
	var sel Selection
	counted, healthy := 0, 0
	for _, in := range s.instances {
		if !q.Wants(in) {
			continue
		}
		sel.Found++
		if in.IsWithheld() {
			continue
		}
		counted++
		if in.Healthy {
			healthy++
		}
	}
	if sel.Found == 0 {
		return sel
	}
	protect := float32(healthy)/float32(max(counted, 1)) <= float32(s.ProtectThreshold)
	sel.Protected = protect && healthy < counted
	sel.Hosts = make([]Selected, 0, sel.Found)
	if !protect && !q.HealthyOnly {
		for _, in := range s.instances {
			if q.Wants(in) && !in.Healthy && in.Enabled {
				sel.Hosts = append(sel.Hosts, Selected{in, false})
			}
		}
	}
	for _, in := range s.instances {
		if q.Wants(in) && (in.Healthy || protect) && in.Enabled {
			sel.Hosts = append(sel.Hosts, Selected{in, true})
		}
	}
	return sel
}

// Wants tells whether an instance is in one of the clusters asked for.
func (q Query) Wants(in *Instance) bool {
	return len(q.Clusters) == 0 || slices.Contains(q.Clusters, in.Cluster)
}

// SelectV2 applies the rules of Nacos 2.x (2.5.1, ServiceUtil): disabled instances are
// left out and healthyOnly drops the unhealthy ones before the share of healthy ones is
// taken. Unlike there, a threshold of 0 protects nothing.
func SelectV2(s *Service, q Query) Selection {
	var sel Selection
	healthy := 0
	for _, in := range s.instances {
		if !q.Wants(in) {
			continue
		}
		sel.Found++
		if !in.Enabled || q.HealthyOnly && !in.Healthy {
			continue
		}
		if in.Healthy {
			healthy++
		}
		sel.Hosts = append(sel.Hosts, Selected{in, in.Healthy})
	}
	n := len(sel.Hosts)
	if healthy < n && s.Protects(healthy, n) {
		sel.Protected = true
		for i := range sel.Hosts {
			sel.Hosts[i].Healthy = true
		}
	}
	return sel
}

// Protects reports whether the protect threshold is reached when so many of all instances are healthy.
// A threshold of 0 never is. The ratio is taken in 32-bit floats, as in Nacos.
func (s *ServiceSpec) Protects(healthy, all int) bool {
	return s.ProtectThreshold > 0 && all > 0 && float32(healthy)/float32(all) <= float32(s.ProtectThreshold)
}

// SplitClusters are the clusters that a client lists, nil for all. The list is split at
// commas; its parts are not trimmed, and empty ones do not count (Nacos 1.4.7 and 2.5.1).
func SplitClusters(list string) (clusters []string) {
	for _, name := range strings.Split(list, ",") {
		if name != "" {
			clusters = append(clusters, name)
		}
	}
	return clusters
}

// InGroup are the services of a group in the order in which they come, AnyGroup for all.
func InGroup(all []*Service, group string) []*Service {
	kept := make([]*Service, 0, len(all))
	for _, s := range all {
		if group == AnyGroup || s.Key.Group() == group {
			kept = append(kept, s)
		}
	}
	return kept
}

// Page are the bounds of a page of a list, counted from 1: a page before the first is the
// first, one beyond the last is empty. size must not be negative.
func Page(count, page, size int) (from, to int) {
	start := int64(max(0, page-1)) * int64(size)
	if start >= int64(count) {
		return count, count
	}
	return int(start), int(min(start+int64(size), int64(count)))
}

// AnyGroup as the group of a list or a watch means all groups.
const AnyGroup = "*"
