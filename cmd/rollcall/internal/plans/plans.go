// Package plans gets a node's plan for a change of traffic, puts it into words, and obeys its stops. Commands judge nothing themselves.
package plans

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// GuardFlag is the name of the flag that adds a plan's strict stops.
const GuardFlag = "require-serving"

const advice = "Start more instances first, or end a drain."

// AddStops gives a command the flag --allow.
func AddStops(cmd *cobra.Command) {
	cli.AddAllow(cmd, apiv1.StopOutage, apiv1.StopStaleFailover, apiv1.StopBelowMinimum, apiv1.StopUnknownResult)
}

// AddGuard gives a command the flags --allow and --require-serving.
func AddGuard(cmd *cobra.Command) {
	AddStops(cmd)
	cmd.Flags().Bool(GuardFlag, false, "also stop if a service without a known consumer would be unavailable, or if the result is unknown")
}

// Guarded reports whether --require-serving was given.
func Guarded(s *cli.Session) bool {
	guarded, _ := s.Cmd.Flags().GetBool(GuardFlag)
	return guarded
}

// Plan is what a command's changes would do.
type Plan struct {
	// DrainPlan is the node's response.
	apiv1.DrainPlan
	// Steps, if set, name the changes in the warnings.
	Steps []string
	// Undo takes the changes back. It lets Recheck see an outage that an earlier run of the same command has caused.
	Undo []apiv1.PlannedChange

	session *cli.Session
	repair  bool
}

// Ask gets the plan of some changes. repair is as in From.
func Ask(ctx context.Context, s *cli.Session, request apiv1.PlanRequest, repair bool) (*Plan, error) {
	if len(request.Changes) > apiv1.MaxPlanChanges {
		return unjudged(s, request, repair, fmt.Sprintf("a plan takes at most %d changes", apiv1.MaxPlanChanges)), nil
	}
	response, err := s.API.Plan(ctx, request, Guarded(s))
	switch {
	case err == nil:
		return From(s, response, repair), nil
	case api.Status(err) == http.StatusRequestEntityTooLarge:
		return unjudged(s, request, repair, "the plan is too large: "+err.Error()), nil
	case Guarded(s), request.Detail, ctx.Err() != nil, api.Status(err) == http.StatusUnauthorized:
		return nil, err
	}
	plan := unjudged(s, request, repair, "no node has made a plan")
	if len(s.Unmet(plan.Stops)) > 0 {
		return nil, err
	}
	return plan, nil // the change can do no harm, and its write gives its own error
}

func unjudged(s *cli.Session, request apiv1.PlanRequest, repair bool, why string) *Plan {
	if repair {
		request.Changes = nil
	}
	return From(s, apiv1.DrainPlan{Judgement: planner.Unjudged(request.Changes, why)}, repair)
}

// From takes the response of any route for plans. repair says that the command only brings traffic back.
func From(s *cli.Session, response apiv1.DrainPlan, repair bool) *Plan {
	response.Judgement = withConsent(response, repair)
	return &Plan{DrainPlan: response, session: s, repair: repair}
}

// withConsent completes the judgement of a 1.4.0 node, by the rules that a later node applies.
func withConsent(plan apiv1.DrainPlan, repair bool) apiv1.Judgement {
	j := plan.Judgement
	if j.Stops != nil {
		return j
	}
	for i := range j.Verdicts {
		j.Verdicts[i].Repair = repair
		j.Verdicts[i].Unused = j.Verdicts[i].Consumers == 0 && len(plan.Incomplete) == 0
	}
	j.Consent = planner.Consent(j)
	return j
}

// Pass is nil if the plan has no stop, or the user passes its stops. It may ask at a terminal.
func (p *Plan) Pass() error {
	if Guarded(p.session) {
		return p.session.Refuse(cli.ExitFailure, slices.Concat(p.Stops, p.StrictStops), advice)
	}
	return p.session.Pass(cli.ExitFailure, p.Stops, advice)
}

// Asks reports whether the plan has a question that --allow does not answer.
func (p *Plan) Asks() bool { return p.lacks(p.Questions) }

// lacks reports whether the name of one of some stops is neither allowed nor confirmed.
func (p *Plan) lacks(stops []apiv1.Stop) bool {
	return slices.ContainsFunc(stops, func(stop apiv1.Stop) bool { return !p.session.Allows(stop.Name) })
}

// Review notes the Lines if there is a warning among them, and then is Pass. Call it before any question or write.
func (p *Plan) Review() error {
	if len(p.warnings(cli.MaxNamed)) > 0 || Guarded(p.session) {
		p.Note(cli.MaxNamed)
	}
	return p.Pass()
}

// Note prints the Lines on standard error. Before a stop, and under --require-serving, it adds why consumers may be missing.
func (p *Plan) Note(limit int) {
	for _, line := range p.Lines(limit) {
		p.session.Note("%s", line)
	}
	if len(p.Stops) == 0 && !Guarded(p.session) {
		return
	}
	for _, why := range p.Incomplete {
		if !strings.HasSuffix(why, apiv1.BridgedCopy) {
			p.session.Note("Consumers and their cluster filters may be missing: %s.", why)
		}
	}
}
