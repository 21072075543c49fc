package plans

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// GuardFlag is the name of the flag that AddGuard adds.
const GuardFlag = "require-serving"

// NoLongerServes ends a failure that Recheck has found.
const NoLongerServes = ", so --" + GuardFlag + " is not met"

// AddGuard gives a command the flag --require-serving.
func AddGuard(cmd *cobra.Command) {
	cmd.Flags().Bool(GuardFlag, false, "change nothing and exit with 1 if a service would get an outage, a stale mirror or fewer instances than its minimum; a failover passes")
}

// Guarded reports whether --require-serving was given.
func Guarded(s *cli.Session) bool {
	guarded, _ := s.Cmd.Flags().GetBool(GuardFlag)
	return guarded
}

var bestFirst = []string{apiv1.VerdictServes, apiv1.VerdictFailover, apiv1.VerdictBelowMinimum, apiv1.VerdictStaleFailover, apiv1.VerdictOutage}

// severity puts a verdict of a later release last.
func severity(verdict string) int {
	i := slices.Index(bestFirst, verdict)
	if i < 0 {
		return len(bestFirst)
	}
	return i
}

func passes(verdict string) bool { return severity(verdict) <= severity(apiv1.VerdictFailover) }

// Refusal is nil unless --require-serving forbids the changes.
func (p *Plan) Refusal() error {
	if !Guarded(p.session) {
		return nil
	}
	var harms []string
	for _, v := range p.judged.Verdicts {
		if v.Worse && !passes(v.Verdict) {
			harms = append(harms, plannedState(v))
		}
	}
	switch {
	case len(harms) > 0:
		return cli.Exitf(cli.ExitFailure, "nothing was changed, because of --%s: %s. Start more instances first, or end a drain",
			GuardFlag, output.Escape(cli.SomeOf(harms, len(harms), "; ")))
	case len(p.judged.Unjudged) > 0:
		return cli.Exitf(cli.ExitFailure, "nothing was changed, because --%s needs a result for every service: %s",
			GuardFlag, strings.Join(p.judged.Unjudged, "; "))
	}
	return nil
}

// Recheck is for the end of a wait, since a plan is no lock: another site may have passed its own at the same time.
// Under --require-serving it names a service that is worse off than planned, and says why. Otherwise failure is "".
func (p *Plan) Recheck(ctx context.Context) (service apiv1.ServiceKey, failure string) {
	if !Guarded(p.session) {
		return service, ""
	}
	var services []apiv1.ServiceKey
	planned := map[subject]string{}
	for _, v := range p.judged.Verdicts {
		planned[subjectOf(v)] = v.After
		if v.Clusters == "" {
			services = append(services, v.ServiceKey)
		}
	}
	now, err := p.judgeUndo(ctx, services)
	if err != nil {
		return service, "the result is unknown: " + err.Error() + NoLongerServes
	}
	var failures []string
	for _, v := range now.Verdicts {
		expected, known := planned[subjectOf(v)]
		worseThanPlanned := known && severity(v.Before) > severity(expected)
		undoHelps := severity(v.Before) > severity(v.After)
		if !passes(v.Before) && (worseThanPlanned || undoHelps) {
			service = v.ServiceKey
			failures = append(failures, presentState(v))
		}
	}
	for _, why := range now.Unjudged {
		failures = append(failures, "the result is unknown: "+why)
	}
	if len(failures) == 0 {
		return service, ""
	}
	return service, cli.SomeOf(failures, len(failures), "; ") + NoLongerServes
}

// judgeUndo gets the verdicts of Undo and of some services, in as many requests as those need.
func (p *Plan) judgeUndo(ctx context.Context, services []apiv1.ServiceKey) (all apiv1.Judgement, err error) {
	seen := map[subject]bool{}
	for {
		n := min(len(services), apiv1.MaxPlanChanges)
		part, err := p.session.API.Plan(ctx, apiv1.PlanRequest{Changes: p.Undo, Services: services[:n]}, true)
		if err != nil {
			return all, err
		}
		for _, v := range part.Verdicts {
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

func plannedState(v apiv1.ServiceVerdict) string {
	switch {
	case v.Verdict == apiv1.VerdictBelowMinimum:
		return place(v.ServiceKey) + " would fall below its minimum"
	case v.Verdict == apiv1.VerdictStaleFailover:
		return place(v.ServiceKey) + " would fall back to a stale mirror"
	case v.Clusters != "":
		return place(v.ServiceKey) + " would have no available instance in cluster " + v.Clusters
	}
	return place(v.ServiceKey) + " would have no available instance"
}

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
