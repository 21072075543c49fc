package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Consent decides what a plan needs before a tool carries it out. It is the only place that does, so all tools agree.
// Each list begins with the services that have the most consumers.
func Consent(j apiv1.Judgement) apiv1.Consent {
	out := apiv1.Consent{Stops: []apiv1.Stop{}}
	verdicts := slices.Clone(j.Verdicts)
	slices.SortStableFunc(verdicts, func(a, b apiv1.ServiceVerdict) int { return b.Consumers - a.Consumers })
	stopped := map[apiv1.ServiceKey]string{}
	for _, v := range verdicts { // a service precedes its cluster filters, since it has at least their consumers
		name := stopNames[v.Verdict]
		if !v.Worse || name == "" || stopped[v.ServiceKey] == name {
			continue
		}
		stop := apiv1.Stop{Name: name, Message: harmText(v)}
		switch {
		case harms(v):
			out.Stops = append(out.Stops, stop)
			stopped[v.ServiceKey] = name
		case v.Verdict != apiv1.VerdictFailover:
			out.StrictStops = append(out.StrictStops, stop)
		}
		if !harms(v) && takesLast(v) {
			out.Questions = append(out.Questions, stop)
		}
	}
	for _, why := range j.Unjudged {
		out.StrictStops = append(out.StrictStops, unknownResult(why))
	}
	return out
}

// Unjudged is the judgement of changes that are too many for a plan. It stops them if one may take an instance out of traffic.
func Unjudged(changes []apiv1.PlannedChange, why string) apiv1.Judgement {
	j := apiv1.Judgement{Verdicts: []apiv1.ServiceVerdict{}, Unjudged: []string{why}}
	j.Consent = Consent(j)
	if slices.ContainsFunc(changes, mayTakeOut) {
		j.Stops, j.StrictStops = j.StrictStops, nil
	}
	return j
}

func mayTakeOut(c apiv1.PlannedChange) bool {
	hides := func(enabled *bool, weight *float64) bool {
		return enabled != nil && !*enabled || weight != nil && *weight == 0
	}
	switch {
	case c.Instance != nil:
		return c.Remove || hides(c.Instance.Enabled, c.Instance.Weight)
	case c.Override != nil:
		return !c.Remove && (hides(c.Override.Enabled, c.Override.Weight) || len(c.Override.Metadata) > 0) // which a standing drain may match
	case c.StandingDrain != nil:
		return !c.Remove
	}
	return c.Fallback != nil
}

var stopNames = map[string]string{
	apiv1.VerdictOutage:        apiv1.StopOutage,
	apiv1.VerdictStaleFailover: apiv1.StopStaleFailover,
	apiv1.VerdictBelowMinimum:  apiv1.StopBelowMinimum,
	apiv1.VerdictFailover:      apiv1.StopFailover,
}

// harms reports whether a verdict that is worse than the present one is a stop. A minimum says that a service is needed,
// also if its consumers cannot be seen, as DNS clients cannot.
func harms(v apiv1.ServiceVerdict) bool {
	switch {
	case v.Repair, v.Verdict == apiv1.VerdictFailover:
		return false
	case v.Verdict == apiv1.VerdictOutage:
		return !v.Unused || v.MinInstances > 0
	}
	return true
}

// takesLast reports whether a service loses its last available instance, own or borrowed.
func takesLast(v apiv1.ServiceVerdict) bool {
	emptied := v.Verdict == apiv1.VerdictOutage && v.Clusters == "" && v.Before != apiv1.VerdictOutage
	return v.LosesLast || emptied && !v.Repair
}

func unknownResult(why string) apiv1.Stop {
	return apiv1.Stop{Name: apiv1.StopUnknownResult, Message: "It is unknown whether all services stay available: " + why + "."}
}

func harmText(v apiv1.ServiceVerdict) string {
	service := v.Service
	if v.Group != registry.DefaultGroup {
		service = v.Group + "@@" + service
	}
	service += " in namespace " + v.Namespace
	switch v.Verdict {
	case apiv1.VerdictBelowMinimum:
		return fmt.Sprintf("%s would fall below its minimum of %d.", service, v.MinInstances)
	case apiv1.VerdictStaleFailover:
		return fmt.Sprintf("%s would fall back to the stale mirror %s.", service, v.Source)
	case apiv1.VerdictFailover:
		return fmt.Sprintf("%s would fail over to %s.", service, cmp.Or(v.Source, "its fallback"))
	}
	if v.Clusters != "" {
		return fmt.Sprintf("%s would have no available instance in cluster %s.", service, v.Clusters)
	}
	if v.Consumers == 0 && !v.Unused {
		return service + " would have no available instance, and may have consumers in another site or on a node that does not respond."
	}
	return service + " would have no available instance."
}
