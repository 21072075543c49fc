package native

import (
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// A plan asks the sites behind its links about at most maxAskedAcross services, and gives each askAcrossMs.
const maxAskedAcross, askAcrossMs = 16, 1000

// unused reports whether some consumers of a service were counted in full, and none of them is live.
func (r *planReport) unused(k registry.ServiceKey, audience []*consumers.Consumer) bool {
	counted := r.needsConsumers(k) && !r.partialCensus && !r.usedAcross[k]
	return counted && !slices.ContainsFunc(audience, r.isLive)
}

// hiddenStops are those of a borrower that the caller may not read, without its name. A service that the request itself
// names gets none, since anybody could then ask how it fares.
func (r *planReport) hiddenStops(k registry.ServiceKey) []apiv1.Stop {
	if r.named[k] || r.Selects(k) {
		return nil
	}
	verdicts := append([]apiv1.ServiceVerdict{r.verdictOf(k, r.Outcome(k), r.audience[k])}, r.filterVerdicts(k)...)
	stops := planner.Consent(apiv1.Judgement{Verdicts: verdicts}).Stops
	for i := range stops {
		stops[i].Message = "The change would harm a service that falls back to these instances, and that you may not read."
	}
	return stops
}

// isLive is false for a person's one look at a list. It is also false for a provider of the service whose own instance is
// out of traffic before or after the plan: Spring Cloud subscribes to its own name.
func (r *planReport) isLive(c *consumers.Consumer) bool {
	if c.SingleRead() {
		return false
	}
	before := instanceOf(c, r.Before(c.Service))
	return before == nil || consumers.Serves(before) && consumers.Serves(instanceOf(c, r.After(c.Service)))
}

// instanceOf finds the instance that a consumer's connection has registered in a service, which may be nil.
func instanceOf(c *consumers.Consumer, s *registry.Service) *registry.Instance {
	if s == nil || c.Connection == "" {
		return nil
	}
	for _, in := range s.Instances() {
		if in.Session == c.Connection {
			return in
		}
	}
	return nil
}

// emptiedLoans are the services that another site mirrors, and that the plan leaves without any instance.
func (r *planReport) emptiedLoans(keys []registry.ServiceKey) []registry.ServiceKey {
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
