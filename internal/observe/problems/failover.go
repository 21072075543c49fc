package problems

import (
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

var verdictNames = [...]string{
	planner.Serves: apiv1.VerdictServes, planner.Failover: apiv1.VerdictFailover, planner.BelowMinimum: apiv1.VerdictBelowMinimum,
	planner.StaleFailover: apiv1.VerdictStaleFailover, planner.Outage: apiv1.VerdictOutage,
}

// VerdictName is a verdict as the API spells it.
func VerdictName(v planner.Verdict) string { return verdictNames[v] }

// Failover says whether a service would fail over, for the consumers who ask for some clusters or for all.
func Failover(sites planner.Sites, view *topology.View, k registry.ServiceKey, clusters []string) *apiv1.Failover {
	if lost := LostFailover(sites, view, k); lost != nil {
		return lost
	}
	r := sites.Rehearse(k, clusters)
	f := rehearsed(sites, k, r)
	switch {
	case r.Verdict != planner.Outage:
	case len(f.Sources) == 0:
		f.Cause = apiv1.FailoverNoRule
	case f.Source == "":
		f.Cause = apiv1.FailoverNoSource
	case r.Serving == 0:
		f.Cause = apiv1.FailoverSameAddresses
	default:
		f.Cause = apiv1.FailoverOtherClusters
	}
	f.Summary = failoverSummary(f)
	return f
}

// LostFailover is Failover if a live mirror could take a service's calls and would not get them, and otherwise nil. A caller
// who may not read the service in the mirror learns of it only if the fallback names it, and nothing about the drains.
func LostFailover(sites planner.Sites, view *topology.View, k registry.ServiceKey) *apiv1.Failover {
	loss := sites.Loss(k)
	if loss == nil || !loss.Named && !view.MayRead(loss.Namesake) {
		return nil
	}
	r := planner.Rehearsal{Verdict: planner.Outage}
	if sites.HasStaleSource(k) { // or else Loss has shown that no source serves
		r = sites.Rehearse(k, nil)
	}
	f := rehearsed(sites, k, r)
	f.Mirror = loss.Namesake.Namespace
	switch rule := sites.Fallbacks.For(k); {
	case loss.Isolated:
		f.Cause = apiv1.FailoverIsolated
	case loss.Named:
		f.Cause = apiv1.FailoverDrained
	case rule == nil:
		f.Cause = apiv1.FailoverNoRule
	case rule.Group == "":
		f.Cause = apiv1.FailoverNamespaceRule
	default:
		f.Cause = apiv1.FailoverGroupRule
	}
	if (loss.Isolated || loss.Named) && view.MayRead(loss.Namesake) {
		f.StandingDrain = loss.HeldBy.Labels()
		if f.StandingDrain == "" {
			f.DrainedIP = loss.Instance.IP
		}
	}
	f.Summary = failoverSummary(f)
	return f
}

func rehearsed(sites planner.Sites, k registry.ServiceKey, r planner.Rehearsal) *apiv1.Failover {
	return &apiv1.Failover{Verdict: VerdictName(r.Verdict), Source: fallback.SourceName(k, r.Source), Serving: r.Serving, Sources: sites.Fallbacks.For(k).Names()}
}

// findLostFailovers adds the problems of the services with consumers. For one that is down, it adds only the cause.
func (f *finder) findLostFailovers() {
	if len(f.Sites.Mirrors) == 0 {
		return
	}
	lost := make([]*apiv1.Failover, len(f.Clients.Services))
	for i, k := range f.Clients.Services {
		if !f.View.MayRead(k) {
			continue
		}
		switch answer := LostFailover(f.Sites, f.View, k); {
		case answer == nil:
		case f.downs[k] != nil:
			f.downs[k].Failover = answer
		case answer.Cause != apiv1.FailoverIsolated:
			lost[i] = answer
		}
	}
	for i := range f.Clients.Clients {
		c := &f.Clients.Clients[i]
		for _, use := range c.Uses {
			k, answer := f.Clients.Services[use.Service], lost[use.Service]
			if answer == nil || use.Why == consumers.Denied || f.own.has(&c.Peer, k) {
				continue
			}
			p := f.problem(key{apiv1.ProblemNoFailover, k, answer.Cause, ""}, 0)
			p.Failover = answer
			f.affect(p, c, k)
		}
	}
}

// failoverSummary does not name the service, so that those with one cause have one text.
func failoverSummary(f *apiv1.Failover) string {
	text := fmt.Sprintf("it would fail over to %s, with %d available instance", f.Source, f.Serving)
	if f.Serving != 1 {
		text += "s"
	}
	switch {
	case f.Verdict == apiv1.VerdictOutage:
		return "it would not fail over: " + obstacle(f)
	case f.Cause != "":
		return "it would fail over only to the stale mirror " + f.Source + ": " + obstacle(f)
	case f.Verdict == apiv1.VerdictStaleFailover:
		return text + ", but that mirror is stale"
	case f.Verdict == apiv1.VerdictBelowMinimum:
		return text + ", which is below its minimum"
	}
	return text
}

func obstacle(f *apiv1.Failover) string {
	sources := strings.Join(f.Sources, ", ")
	drain := "a drain in this site"
	if f.StandingDrain != "" {
		drain = "the standing drain " + f.StandingDrain
	} else if f.DrainedIP != "" {
		drain = "the drain of " + f.DrainedIP + " in this site"
	}
	switch f.Cause {
	case apiv1.FailoverNamespaceRule:
		return "the fallback of its namespace names " + sources + ", but not the mirror " + f.Mirror
	case apiv1.FailoverGroupRule:
		return "the fallback of its group names " + sources + ", but not the mirror " + f.Mirror
	case apiv1.FailoverDrained:
		return drain + " excludes its instances in the mirror " + f.Mirror
	case apiv1.FailoverIsolated:
		return "the mirror " + f.Mirror + " is isolated on purpose, by " + drain
	case apiv1.FailoverNoSource:
		return "no instance is available in " + sources
	case apiv1.FailoverSameAddresses:
		return f.Source + " has only the addresses of its own instances"
	case apiv1.FailoverOtherClusters:
		return f.Source + " has no available instance in the clusters that the consumer asks for"
	}
	if f.Mirror == "" {
		return "it has no fallback"
	}
	return "it has no fallback, although it is available in the mirror " + f.Mirror
}
