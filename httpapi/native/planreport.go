package native

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// maxSwitches and maxKeepers bound the lists of apiv1.ListSwitches.
const maxSwitches, maxKeepers = 1000, 20

// unreadable says why a verdict is unknown. It is the same whatever the verdict would be.
const unreadable = "the change affects services that you may not read"

// planReport adds the consumers to a forecast, and leaves out what the caller may not read.
type planReport struct {
	*API
	*planner.Forecast
	call *rest.Call
	// detail asks for shares and for all consumers. A count waits for every member, so a harmless change does without.
	detail bool
	// selects is needed for shares, and room bounds them unless it is 0.
	selects func(registry.ServiceKey, *registry.Instance) bool
	room    int
	// only, unless empty, is the one namespace to report.
	only string
	// named are the services that the request asks about.
	named map[registry.ServiceKey]bool

	audience map[registry.ServiceKey][]*consumers.Consumer
	// partialCensus says that consumers may be missing from the audience.
	partialCensus bool
	// usedAcross marks the services that may have consumers in another site.
	usedAcross map[registry.ServiceKey]bool
	// unreachable are the mirrors whose sites did not respond.
	unreachable []string
}

func (r planReport) build() (plan apiv1.DrainPlan, err error) {
	keys := r.Services()
	counted := slices.DeleteFunc(slices.Clone(keys), func(k registry.ServiceKey) bool { return !r.needsConsumers(k) })
	sources := r.reliedOn(keys)
	loans := r.emptiedLoans(keys)
	var probing sync.WaitGroup // beside the count, since each can take 2 s
	probing.Go(func() { r.unreachable = r.unreachableAmong(sources) })
	probing.Go(func() { r.usedAcross = r.askAcross(loans) })
	plan.Incomplete = r.findAudience(counted)
	probing.Wait()
	keys = slices.DeleteFunc(keys, func(k registry.ServiceKey) bool { return !fits(r.only, k.Namespace) })
	plan.Judgement = r.judgement(keys)
	plan.ListSwitches = r.switches(keys)
	plan.Services, err = r.servicePlans(keys)
	if err != nil {
		return plan, err
	}
	namespaces := rest.Map(plan.Services, func(p apiv1.ServicePlan) string { return p.Namespace })
	plan.Incomplete = slices.Concat(plan.Incomplete, r.uncounted("plan", namespaces), drainedCopies(r.Forecast, plan.Services))
	return plan, nil
}

func (r *planReport) needsConsumers(k registry.ServiceKey) bool {
	if !fits(r.only, k.Namespace) {
		source, _ := r.Before(k).Source()
		return source.Namespace == r.only
	}
	outcome := r.Outcome(k)
	return r.detail || r.named[k] || outcome.Worse || outcome.Turns && outcome.Before != planner.Outage || outcome.Switches || r.takesUnhealthy(k)
}

// findAudience takes sorted and distinct services, and says why consumers may be missing.
func (r *planReport) findAudience(keys []registry.ServiceKey) (incomplete []string) {
	if len(keys) == 0 {
		return nil
	}
	census := r.Reach.Census(r.call, consumers.Query{Services: keys}, consumers.Filter{})
	r.audience = map[registry.ServiceKey][]*consumers.Consumer{}
	for i, one := range census.Consumers {
		r.audience[one.Service] = append(r.audience[one.Service], &census.Consumers[i])
	}
	r.partialCensus = len(census.Incomplete) > 0
	return census.Incomplete
}

// judgement has no verdict for a service that the caller may not read. A borrower that keeps its source does not even
// count as unknown, or no account of one namespace could drain anything that another namespace borrows.
func (r *planReport) judgement(keys []registry.ServiceKey) apiv1.Judgement {
	out := apiv1.Judgement{Verdicts: []apiv1.ServiceVerdict{}}
	var hidden []apiv1.Stop
	for _, k := range keys {
		outcome := r.Outcome(k)
		asked := r.Selects(k) || r.named[k]
		switch {
		case !r.call.MayRead(k):
			hidden = append(hidden, r.hiddenStops(k)...)
			if asked || outcome.Switches {
				out.Unjudged = []string{unreadable}
			}
		case asked || outcome.Before != planner.Outage || outcome.After != planner.Outage:
			out.Verdicts = append(out.Verdicts, r.verdictOf(k, outcome, r.audience[k]))
			out.Verdicts = append(out.Verdicts, r.filterVerdicts(k)...)
		}
	}
	out.Consent = planner.Consent(out)
	for _, stop := range hidden {
		if !slices.Contains(out.Stops, stop) { // their number stays hidden too
			out.Stops = append(out.Stops, stop)
		}
	}
	return out
}

func (r *planReport) filterVerdicts(k registry.ServiceKey) (verdicts []apiv1.ServiceVerdict) {
	askers := map[string][]*consumers.Consumer{}
	for _, one := range r.audience[k] {
		clusters := slices.Compact(slices.Sorted(slices.Values(registry.SplitClusters(one.Clusters))))
		if len(clusters) > 0 {
			filter := strings.Join(clusters, ",")
			askers[filter] = append(askers[filter], one)
		}
	}
	for _, filter := range slices.Sorted(maps.Keys(askers)) {
		v := r.verdictOf(k, r.OutcomeIn(k, registry.SplitClusters(filter)), askers[filter])
		v.Clusters = filter
		v.LosesLast = false
		verdicts = append(verdicts, v)
	}
	return verdicts
}

func (r *planReport) verdictOf(k registry.ServiceKey, o planner.Outcome, audience []*consumers.Consumer) apiv1.ServiceVerdict {
	if o.Before == planner.Outage && o.After == planner.Outage {
		o.Worse = r.strands(k, audience)
	}
	present, _ := r.Before(k).Source()
	return apiv1.ServiceVerdict{
		ServiceKey: view.ServiceKey(k), Verdict: r.verdictName(o.Verdict, o.Source), Worse: o.Worse, Step: o.Step,
		Before: r.verdictName(o.Before, present), After: r.verdictName(o.After, r.Source(k)), Serving: o.Serving, MinInstances: o.Minimum,
		Source: fallback.SourceName(k, o.Source), LosesLast: o.LosesLast, Consumers: len(audience),
		Repair: o.Repair, Unused: r.unused(k, audience),
	}
}

// servicePlans has the shares of the selected services. Those who borrow a service count as its consumers.
func (r *planReport) servicePlans(keys []registry.ServiceKey) ([]apiv1.ServicePlan, error) {
	const shareBytes = 200
	all := []apiv1.ServicePlan{}
	room := r.room
	for _, k := range keys {
		if !r.detail || !r.Selects(k) || r.Before(k) == nil || !r.call.MayRead(k) {
			continue
		}
		p := compareShares(r.Before(k), r.After(k), r.selects)
		if r.room > 0 {
			p.Instances = append([]apiv1.InstanceShare{}, p.Instances[:min(len(p.Instances), room)]...)
			room -= len(p.Instances)
		}
		if err := r.call.Request.Reserve(shareBytes * len(p.Instances)); err != nil {
			return nil, err
		}
		source := r.Source(k)
		p.FallsBackTo = fallback.SourceName(k, source)
		p.Stale = r.stale(source)
		p.Consumers = len(r.audience[k])
		for borrower := range r.Rules().Borrowers(k) {
			if lender, _ := r.Before(borrower).Source(); lender == k {
				p.Consumers += len(r.audience[borrower])
			}
		}
		all = append(all, p)
	}
	return all, nil
}

// switches finds those of some services whose source would change, and the consumers that their fallback would leave with nothing.
func (r *planReport) switches(keys []registry.ServiceKey) (out apiv1.ListSwitches) {
	names := r.view(r.call)
	for _, k := range keys {
		present := r.Before(k)
		source := r.Source(k)
		from := fallback.From(present)
		to := fallback.SourceName(k, source)
		if from == to && (len(r.audience[k]) == 0 || r.Rules().For(k) == nil) {
			continue
		}
		list := r.After(cmp.Or(source, k))
		if from != to {
			out.SwitchesTotal++
		}
		if from != to && r.call.MayRead(k) {
			out.Switches = append(out.Switches, apiv1.ListSwitch{
				ServiceKey: view.ServiceKey(k), From: from, To: to, Stale: r.stale(source),
				Serving: topology.Serving(list), Consumers: r.reached(k),
			})
		}
		for _, one := range r.audience[k] {
			if !one.Ignores(list) || one.Ignores(present.Served()) {
				continue
			}
			out.KeepOldListTotal++
			if len(out.KeepOldList) < maxKeepers && r.call.MayRead(k) {
				named := view.Consumer(*one, present, true)
				named.Application = names.Consumer(new(topology.PeerOf(&one.Identity)), k.Namespace).Text
				out.KeepOldList = append(out.KeepOldList, named)
			}
		}
	}
	slices.SortStableFunc(out.Switches, func(a, b apiv1.ListSwitch) int { return b.Consumers - a.Consumers })
	out.Switches = out.Switches[:min(len(out.Switches), maxSwitches)]
	return out
}

// reached counts the consumers of a service, without those who ask for clusters that its serving list will lack.
func (r *planReport) reached(k registry.ServiceKey) int {
	n := len(r.audience[k])
	if r.Outcome(k).After == planner.Outage {
		return n
	}
	for _, v := range r.filterVerdicts(k) {
		if v.After == apiv1.VerdictOutage {
			n -= v.Consumers
		}
	}
	return n
}
