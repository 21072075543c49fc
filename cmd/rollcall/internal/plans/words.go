package plans

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// MostNamed is the limit of Lines for a dry run.
const MostNamed = 1000

// Lines are the warnings and the switches, with up to limit services of each kind.
func (p *Plan) Lines(limit int) []string {
	return append(p.warnings(limit), switchLines(p.ListSwitches, limit)...)
}

// warnings begin with the worst, and among those with the services that have the most consumers.
func (p *Plan) warnings(limit int) []string {
	var outages, filters, stale, short, failovers []string
	emptied := map[apiv1.ServiceKey]bool{}
	worse := slices.DeleteFunc(slices.Clone(p.Verdicts), func(v apiv1.ServiceVerdict) bool { return !v.Worse })
	slices.SortStableFunc(worse, func(a, b apiv1.ServiceVerdict) int { return b.Consumers - a.Consumers })
	for _, v := range worse { // a service precedes its filters, since it has at least their consumers
		switch {
		case v.Clusters != "":
			if v.Verdict == apiv1.VerdictOutage && !emptied[v.ServiceKey] {
				filters = append(filters, filterLine(v)+p.cause(v))
			}
		case v.Verdict == apiv1.VerdictOutage:
			emptied[v.ServiceKey] = true
			outages = append(outages, outageLine(v)+p.cause(v))
		case v.Verdict == apiv1.VerdictStaleFailover:
			stale = append(stale, failoverLine(v)+p.cause(v))
		case v.Verdict == apiv1.VerdictBelowMinimum:
			short = append(short, shortageLine(v)+p.cause(v))
		case v.LosesLast:
			failovers = append(failovers, failoverLine(v)+p.cause(v))
		}
	}
	lines := slices.Concat(
		upTo(limit, outages, "services will have no available instance"),
		upTo(limit, filters, "cluster filters will find no available instance"),
		upTo(limit, stale, "services will fail over to a stale mirror"),
		upTo(limit, short, "services will be below their minimum"),
		upTo(limit, failovers, "services will fail over"),
	)
	for _, why := range p.Unjudged {
		lines = append(lines, "It is unknown whether all services stay available: "+why+".")
	}
	return lines
}

func upTo(limit int, lines []string, what string) []string {
	if len(lines) <= limit {
		return lines
	}
	return append(lines[:limit], fmt.Sprintf("In all, %d %s; --dry-run lists up to %d.", len(lines), what, MostNamed))
}

// cause follows a warning. It names the step, and says if the harm does not last.
func (p *Plan) cause(v apiv1.ServiceVerdict) (text string) {
	if v.Before == apiv1.VerdictOutage {
		return " This takes the last unhealthy instances, which the protect threshold still hands out as healthy."
	}
	if len(p.Steps) > 1 && v.Step < len(p.Steps) {
		text = " The step is: " + p.Steps[v.Step] + "."
	}
	if severity(v.After) < severity(v.Verdict) {
		text += " A later change ends that."
	}
	return text
}

func place(k apiv1.ServiceKey) string { return spell.Service(k) + " in namespace " + k.Namespace }

func outageLine(v apiv1.ServiceVerdict) string {
	text := place(v.ServiceKey) + " will have no available instance"
	if v.Consumers > 0 {
		text += ", and has " + output.Count(v.Consumers, "consumer")
	}
	if v.Source != "" {
		text += ". Its source " + v.Source + " has only addresses that this change takes out"
	}
	return text + "."
}

func filterLine(v apiv1.ServiceVerdict) string {
	ask := "ask"
	if v.Consumers == 1 {
		ask = "asks"
	}
	return fmt.Sprintf("%s will have no available instance in cluster %s, which %s %s for.", place(v.ServiceKey), v.Clusters, output.Count(v.Consumers, "consumer"), ask)
}

func failoverLine(v apiv1.ServiceVerdict) string {
	return fmt.Sprintf("This starts a failover of %s to %s.", place(v.ServiceKey), api.SourceText(v.Source, v.Verdict == apiv1.VerdictStaleFailover))
}

func shortageLine(v apiv1.ServiceVerdict) string {
	instances := output.Count(v.Serving, "available instance")
	if v.Source != "" {
		instances += " from " + v.Source
	}
	return fmt.Sprintf("%s will have %s, below its minimum of %d.", place(v.ServiceKey), instances, v.MinInstances)
}
