package native

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// reliedOn are the namespaces from which some services would begin to borrow, or from which the named ones borrow now.
func (r *planReport) reliedOn(keys []registry.ServiceKey) (namespaces []string) {
	for _, k := range keys {
		outcome := r.Outcome(k)
		if outcome.Switches {
			namespaces = append(namespaces, outcome.Source.Namespace, r.Source(k).Namespace)
		}
		if r.named[k] {
			source, _ := r.Before(k).Source()
			namespaces = append(namespaces, source.Namespace)
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// unreachableAmong asks the sites behind some namespaces. A link calls a mirror stale only after 30 s, and its
// site may have been lost just before the plan.
func (r *planReport) unreachableAmong(namespaces []string) []string {
	return r.Links.Unreachable(r.call, namespaces)
}

// stale reports whether a source is a mirror whose instances may be gone.
func (r *planReport) stale(source registry.ServiceKey) bool {
	return r.Rules().Stale(source.Namespace) || slices.Contains(r.unreachable, source.Namespace)
}

// verdictName takes a verdict with the source at its time.
func (r *planReport) verdictName(v planner.Verdict, source registry.ServiceKey) string {
	if v == planner.Failover && slices.Contains(r.unreachable, source.Namespace) {
		v = planner.StaleFailover
	}
	return problems.VerdictName(v)
}
