package native

import (
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
	"github.com/rollcall-io/rollcall/registry"
)

// A plan asks the sites behind its links about at most maxAskedAcross services, and gives each askAcrossMs.
const maxAskedAcross, askAcrossMs = 16, 1000

// unused reports whether some consumers of a service were counted in full, and none of them is live.
func (r *planReport) unused(k registry.ServiceKey, audience []*consumers.Consumer) bool {
	return r.needsConsumers(k) && !r.partialCensus && !r.usedAcross[k] && !slices.ContainsFunc(audience, r.isLive)
}

// isLive is false for a person's one look at a list, and for the process of an instance that the plan takes out:
// Spring Cloud subscribes to its own name.
func (r *planReport) isLive(c *consumers.Consumer) bool {
	if c.SingleRead() {
		return false
	}
	provides := func(in *registry.Instance) bool { return in.Session != "" && in.Session == c.Connection }
	has := func(s *registry.Service, test func(*registry.Instance) bool) bool {
		return s != nil && slices.ContainsFunc(s.Instances(), test)
	}
	goesOn := func(in *registry.Instance) bool { return provides(in) && consumers.Serves(in) }
	return !has(r.Before(c.Service), provides) || has(r.After(c.Service), goesOn)
}

// emptiedLoans are the services that another site mirrors, and that the plan leaves without any instance.
func (r *planReport) emptiedLoans(keys []registry.ServiceKey) []registry.ServiceKey {
	if r.Links == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(keys), func(k registry.ServiceKey) bool {
		outcome := r.Outcome(k)
		return !outcome.LosesLast || outcome.Verdict != planner.Outage || len(r.Links.LentTo(k.Namespace)) == 0
	})
}

// askAcross finds those of some lent services that may have consumers in another site.
func (r *planReport) askAcross(keys []registry.ServiceKey) map[registry.ServiceKey]bool {
	used := make([]bool, len(keys))
	var asking sync.WaitGroup
	for i, k := range keys {
		if i >= maxAskedAcross {
			used[i] = true
			continue
		}
		asking.Go(func() {
			used[i] = slices.ContainsFunc(r.Links.LentTo(k.Namespace), func(link string) bool {
				there, lost := r.Links.Cross(r.call, apiv1.LinkWait{Link: link, Namespace: k.Namespace, Services: []string{k.Grouped}, TimeoutMs: askAcrossMs})
				return there.Total > 0 || !there.Done && !lost
			})
		})
	}
	asking.Wait()
	found := map[registry.ServiceKey]bool{}
	for i, k := range keys {
		found[k] = used[i]
	}
	return found
}
