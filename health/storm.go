package health

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// A storm is when at least stormLeases leases and more than stormPercent of all would
// be evicted within a beat timeout. stormGroup of them in one service, at one address or in one
// network fell silent together.
const (
	stormLeases  = 100
	stormPercent = 15
	stormGroup   = 10
	// maxGroups bounds the groups that Status and metrics show, the largest first.
	maxGroups = 10
)

// isStorm tells whether so many doomed of all leases are a storm.
func isStorm(doomed int, leases int64) bool {
	return doomed >= stormLeases && int64(doomed)*100 > leases*stormPercent
}

// What a group is told by.
const (
	byService = "service"
	byAddress = "address"
	byNetwork = "network"
	byCluster = "cluster" // no group is large, and yet so many are silent
)

// group names leases that fell silent together: one service, address or network.
type group struct{ by, name string }

// groupings are the groups that an instance may belong to, in the order in which a storm is
// explained by them.
var groupings = []func(registry.InstanceKey) group{
	func(k registry.InstanceKey) group {
		return group{byService, k.Service.Namespace + "/" + k.Service.Grouped}
	},
	func(k registry.InstanceKey) group { return group{byAddress, k.IP} },
	func(k registry.InstanceKey) group { return group{byNetwork, networkOf(k.IP)} },
}

// networkOf is the /24 or /64 network of an address; a host name is its own.
func networkOf(address string) string {
	ip, err := netip.ParseAddr(registry.BareIP(address))
	if err != nil {
		return address
	}
	bits := 64
	if ip = ip.Unmap().WithZone(""); ip.Is4() {
		bits = 24
	}
	return netip.PrefixFrom(ip, bits).Masked().String()
}

// storm is what fell silent together, with how many leases each; nil when there is none.
type storm map[group]int

// explain finds the groups of a storm: services with many silent instances, then addresses and
// networks with many of those that the services leave. What belongs to none of them died for
// itself and waits for nothing, unless that too is enough for a storm: then all are one group.
func explain(keys []registry.InstanceKey, leases int64) storm {
	found, rest := make(storm), keys
	for _, grouping := range groupings {
		counts := make(storm)
		for _, k := range rest {
			counts[grouping(k)]++
		}
		rest = slices.DeleteFunc(slices.Clone(rest), func(k registry.InstanceKey) bool { return counts[grouping(k)] >= stormGroup })
		for g, n := range counts {
			if n >= stormGroup {
				found[g] = n
			}
		}
	}
	if isStorm(len(rest), leases) {
		found[group{by: byCluster}] = len(rest)
	}
	return found
}

// holds tells whether an instance belongs to a group of the storm.
func (s storm) holds(k registry.InstanceKey) bool {
	if _, all := s[group{by: byCluster}]; all {
		return true
	}
	return slices.ContainsFunc(groupings, func(grouping func(registry.InstanceKey) group) bool {
		_, found := s[grouping(k)]
		return found
	})
}

// largest lists the groups for people.
func (s storm) largest() []report.StormGroup {
	list := make([]report.StormGroup, 0, len(s))
	for g, n := range s {
		list = append(list, report.StormGroup{By: g.by, Name: g.name, Leases: n})
	}
	slices.SortFunc(list, func(a, b report.StormGroup) int {
		return cmp.Or(cmp.Compare(b.Leases, a.Leases), cmp.Compare(a.By, b.By), cmp.Compare(a.Name, b.Name))
	})
	return list[:min(len(list), maxGroups)]
}

// guardStorm holds evictions back when too many are due at once: a fault of ours or of
// the network is likelier than so many deaths. Only what fell silent together waits.
func (s *scanner) guardStorm() {
	f := &s.found
	leases, _ := s.term.table.Counts()
	if !isStorm(f.Doomed, leases) || len(f.Evicts) == 0 {
		if s.storm != nil && f.Held == 0 {
			s.storm = nil
			s.term.log.Info("mass-eviction protection is inactive again")
		}
		return
	}
	began := s.storm == nil
	groups := explain(s.keysOf(f.DoomedLeases), leases)
	together, apart := s.split(f.Evicts, groups)
	held, spent := s.term.table.Hold(together)
	f.Evicts = append(apart, spent...)
	f.Held += held
	if held == 0 {
		return
	}
	s.storm = groups
	s.term.metrics.heldTotal.Add(float64(held))
	if began {
		s.term.metrics.storms.Inc()
		s.term.log.Warn("mass-eviction protection is active: evictions of instances that fell silent together are delayed by one more delete timeout",
			"due", f.Doomed, "leases", leases, "groups", groups.largest())
	}
}

// split parts the leases that belong to a storm from the others.
func (s *scanner) split(numbers []uint32, groups storm) (together, apart []uint32) {
	for _, number := range numbers {
		if l, found := s.term.state.Lease(number); found && groups.holds(l.Key) {
			together = append(together, number)
		} else {
			apart = append(apart, number)
		}
	}
	return together, apart
}

func (s *scanner) keysOf(numbers []uint32) []registry.InstanceKey {
	keys := make([]registry.InstanceKey, 0, len(numbers))
	for _, number := range numbers {
		if l, found := s.term.state.Lease(number); found {
			keys = append(keys, l.Key)
		}
	}
	return keys
}
