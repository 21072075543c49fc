// Package plans gets a node's verdicts on a change, puts them into words, and enforces --require-serving. Commands judge nothing themselves.
package plans

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Plan is what a command's changes would do.
type Plan struct {
	// DrainPlan is the node's response.
	apiv1.DrainPlan
	// Steps, if set, name the changes in the warnings.
	Steps []string
	// Undo takes the changes back. It lets Recheck see an outage that an earlier run of the same command has caused.
	Undo []apiv1.PlannedChange

	session *cli.Session
	// judged is the node's judgement, or what follows from the plan of an older one.
	judged apiv1.Judgement
}

// Ask gets the plan of some changes. older gets it from the routes of 1.2.0, and is nil if the command never asks a question.
// Without --require-serving, a node that has no verdict stops no change: the write gives its own error, if there is one.
func Ask(ctx context.Context, s *cli.Session, request apiv1.PlanRequest, older func() (apiv1.DrainPlan, error)) (*Plan, error) {
	if len(request.Changes) > apiv1.MaxPlanChanges {
		return withoutVerdicts(s, older, fmt.Sprintf("a plan takes at most %d changes", apiv1.MaxPlanChanges))
	}
	response, err := s.API.Plan(ctx, request, Guarded(s))
	switch {
	case err == nil && len(response.Verdicts) == 0 && len(response.Unjudged) > 0:
		return withoutVerdicts(s, older, response.Unjudged...)
	case err == nil:
		return From(s, response), nil
	case api.IsNotFound(err):
		return withoutVerdicts(s, older)
	case api.Status(err) == http.StatusRequestEntityTooLarge:
		return withoutVerdicts(s, older, "the plan is too large: "+err.Error())
	case Guarded(s), request.Detail, ctx.Err() != nil, api.Status(err) == http.StatusUnauthorized:
		return nil, err
	case errors.Is(err, api.ErrUnavailable):
		return withoutVerdicts(s, older, "no node has made a plan")
	}
	return withoutVerdicts(s, older, err.Error())
}

// withoutVerdicts falls back on older, so that a command still asks the questions that 1.2.0 asks.
func withoutVerdicts(s *cli.Session, older func() (apiv1.DrainPlan, error), why ...string) (*Plan, error) {
	if older == nil {
		return From(s, apiv1.DrainPlan{Judgement: apiv1.Judgement{Unjudged: why}}), nil
	}
	response, err := older()
	if err != nil {
		return nil, err
	}
	response.Unjudged = slices.Compact(append(response.Unjudged, why...))
	return From(s, response), nil
}

// From takes the response of any route for plans.
func From(s *cli.Session, response apiv1.DrainPlan) *Plan {
	p := &Plan{DrainPlan: response, session: s, judged: response.Judgement}
	if response.Verdicts != nil {
		return p
	}
	p.judged.Verdicts = lastInstances(response.Services)
	if Guarded(s) && len(response.Unjudged) == 0 {
		p.judged.Unjudged = []string{s.API.Host() + " runs 1.2.0 or earlier, so upgrade it"}
	}
	return p
}

// lastInstances has the only verdicts that the plan of an older node supports.
func lastInstances(services []apiv1.ServicePlan) (verdicts []apiv1.ServiceVerdict) {
	for _, p := range services {
		if p.Serving == 0 || p.Remaining > 0 {
			continue
		}
		verdict := apiv1.VerdictOutage
		if p.Stale {
			verdict = apiv1.VerdictStaleFailover
		} else if p.FallsBackTo != "" {
			verdict = apiv1.VerdictFailover
		}
		verdicts = append(verdicts, apiv1.ServiceVerdict{
			ServiceKey: p.ServiceKey, Verdict: verdict, After: verdict, Worse: true, LosesLast: true, Source: p.FallsBackTo, Consumers: p.Consumers,
		})
	}
	return verdicts
}

// NeedsConsent reports whether a service loses its last serving instance, own or borrowed. Minimums, cluster filters and unhealthy instances only warn.
func (p *Plan) NeedsConsent() bool {
	return slices.ContainsFunc(p.judged.Verdicts, func(v apiv1.ServiceVerdict) bool {
		return v.LosesLast || v.Worse && v.Verdict == apiv1.VerdictOutage && v.Clusters == "" && v.Before != apiv1.VerdictOutage
	})
}

// Review notes the Lines if there is a warning among them, and returns the Refusal. Call it before any question or write.
func (p *Plan) Review() error {
	if len(p.warnings(cli.MaxNamed)) > 0 || Guarded(p.session) {
		p.Note(cli.MaxNamed)
	}
	return p.Refusal()
}

// Note prints the Lines on standard error. Under --require-serving it adds why a cluster filter may have been missed.
func (p *Plan) Note(limit int) {
	for _, line := range p.Lines(limit) {
		p.session.Note("%s", line)
	}
	if !Guarded(p.session) {
		return
	}
	for _, why := range p.Incomplete {
		if !strings.HasSuffix(why, apiv1.BridgedCopy) {
			p.session.Note("Consumers and their cluster filters may be missing: %s.", why)
		}
	}
}
