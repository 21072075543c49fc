package problems

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const causeSharedAddress = "shared_address"

// AddShared adds one problem for each service in which several hosts claim an address.
func (s *Set) AddShared(view *topology.View, all []topology.SharedAddress, now time.Time) {
	byService := map[registry.ServiceKey][]topology.SharedAddress{}
	for _, a := range all {
		if a.Misleads(view.Service(a.Key.Service)) {
			byService[a.Key.Service] = append(byService[a.Key.Service], a)
		}
	}
	for k, shared := range byService {
		first := shared[0].Describe(view.Service(k))
		p := &problem{Problem: apiv1.Problem{Kind: apiv1.ProblemMisdirected, ServiceKey: topology.Key(k), Cause: causeSharedAddress,
			Since: apiv1.Time(now.Add(-shared[0].Age).UnixMilli()), Serving: topology.Serving(view.Service(k)),
			Shared: &first, Summary: first.Summary, Applications: []apiv1.ApplicationRef{}}}
		if len(shared) > 1 {
			p.Summary += fmt.Sprintf("; %d of its addresses are registered like that", len(shared))
		}
		s.all = append(s.all, p)
	}
	if len(byService) > 0 {
		slices.SortStableFunc(s.all, func(a, b *problem) int { return compare(a.key(), b.key()) })
	}
}

func (p *problem) key() key {
	return key{p.Kind, registry.NewServiceKey(p.Namespace, p.Group, p.Service), p.Cause, p.Clusters}
}
