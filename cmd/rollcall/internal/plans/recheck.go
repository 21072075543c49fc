package plans

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// NoLongerServes is the failure code of a wait that Recheck has failed.
const NoLongerServes = "no_longer_serves"

var bestFirst = []string{apiv1.VerdictServes, apiv1.VerdictFailover, apiv1.VerdictBelowMinimum, apiv1.VerdictStaleFailover, apiv1.VerdictOutage}

// severity puts a verdict of a later release last.
func severity(verdict string) int {
	i := slices.Index(bestFirst, verdict)
	if i < 0 {
		return len(bestFirst)
	}
	return i
}

// Recheck is for the end of a wait, since a plan is no lock: another site may have passed its own at the same time.
// It names a service that is now in a state which would have stopped the change, and says why. Otherwise failure is "".
func (p *Plan) Recheck(ctx context.Context) (service apiv1.ServiceKey, failure string) {
	if p.repair && !Guarded(p.session) {
		return service, ""
	}
	var services []apiv1.ServiceKey
	planned := map[subject]string{}
	for _, v := range p.Verdicts {
		planned[subjectOf(v)] = v.After
		if v.Clusters == "" {
			services = append(services, v.ServiceKey)
		}
	}
	now, err := p.judge(ctx, nil, services)
	inDoubt := func(v apiv1.ServiceVerdict) bool { return v.Before != apiv1.VerdictServes }
	if err == nil && slices.ContainsFunc(now.Verdicts, inDoubt) {
		now, err = p.judge(ctx, p.Undo, services)
	}
	if err != nil {
		return service, "it is unknown whether all services are still available: " + err.Error()
	}
	var failures []string
	for _, v := range now.Verdicts {
		expected, known := planned[subjectOf(v)]
		worseThanPlanned := known && severity(v.Before) > severity(expected)
		undoHelps := severity(v.Before) > severity(v.After)
		if (worseThanPlanned || undoHelps) && p.wouldStop(v) {
			service = v.ServiceKey
			failures = append(failures, presentState(v))
		}
	}
	if Guarded(p.session) && !p.session.Allows(apiv1.StopUnknownResult) {
		for _, why := range now.Unjudged {
			failures = append(failures, "the result is unknown: "+why)
		}
	}
	return service, cli.SomeOf(failures, len(failures), "; ")
}

// wouldStop reports whether the command would have stopped at a plan that leads to the present state of a service.
func (p *Plan) wouldStop(v apiv1.ServiceVerdict) bool {
	v.Verdict, v.Worse, v.Repair = v.Before, true, false
	needed := planner.Consent(apiv1.Judgement{Verdicts: []apiv1.ServiceVerdict{v}})
	if Guarded(p.session) {
		needed.Stops = append(needed.Stops, needed.StrictStops...)
	}
	return p.lacks(needed.Stops)
}

// judge gets the verdicts of some changes and of some services, in as many requests as those need.
func (p *Plan) judge(ctx context.Context, changes []apiv1.PlannedChange, services []apiv1.ServiceKey) (all apiv1.Judgement, err error) {
	seen := map[subject]bool{}
	for {
		n := min(len(services), apiv1.MaxPlanChanges)
		part, err := p.session.API.Plan(ctx, apiv1.PlanRequest{Changes: changes, Services: services[:n]}, true)
		if err != nil {
			return all, err
		}
		for _, v := range withConsent(part, false).Verdicts {
			if !seen[subjectOf(v)] {
				seen[subjectOf(v)] = true
				all.Verdicts = append(all.Verdicts, v)
			}
		}
		all.Unjudged = part.Unjudged
		services = services[n:]
		if len(services) == 0 || len(all.Unjudged) > 0 {
			return all, nil
		}
	}
}

// subject is the consumers that a verdict is about.
type subject struct {
	apiv1.ServiceKey
	clusters string
}

func subjectOf(v apiv1.ServiceVerdict) subject { return subject{v.ServiceKey, v.Clusters} }

func presentState(v apiv1.ServiceVerdict) string {
	switch {
	case v.Before == apiv1.VerdictBelowMinimum:
		return place(v.ServiceKey) + " is below its minimum"
	case v.Before == apiv1.VerdictStaleFailover:
		return place(v.ServiceKey) + " falls back to a stale mirror"
	case v.Clusters != "":
		return place(v.ServiceKey) + " has no available instance in cluster " + v.Clusters
	}
	return place(v.ServiceKey) + " has no available instance"
}
