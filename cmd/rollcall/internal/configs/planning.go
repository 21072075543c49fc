package configs

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
)

// planTimeout is the least that a plan is given: the node may count listeners for some seconds.
const planTimeout = 15 * time.Second

var errNoPlans = errors.New("the node runs a release that makes no plans")

// request holds changes with the options of the command line. It has no field that was not asked for, so a
// node of an older release takes it during an upgrade.
func (s session) request(changes []apiv1.ConfigChange) apiv1.ConfigChanges {
	r := apiv1.ConfigChanges{Changes: changes, Force: s.given("force"), Strict: s.given("strict")}
	for _, stop := range []string{apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace} {
		if s.allows(stop) || slices.Contains(s.accepted, stop) {
			r.Allow = append(r.Allow, stop)
		}
	}
	return r
}

// plan asks what changes would do. They must fit into one log entry.
func (s session) plan(ctx context.Context, changes ...apiv1.ConfigChange) (plan apiv1.ConfigPlan, err error) {
	err = s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "plan"), Body: s.request(changes),
		Repeatable: true, Timeout: max(s.API.Config().Timeout, planTimeout)}, &plan)
	switch {
	case api.IsNotFound(err):
		return plan, errNoPlans
	case err == nil && len(plan.Steps) != len(changes):
		return plan, errors.New("the node's plan does not have a step for each change")
	}
	return plan, err
}

// commit sends changes that take effect together.
func (s session) commit(ctx context.Context, changes ...apiv1.ConfigChange) (result apiv1.ConfigResult, err error) {
	err = s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "changes"), Query: api.Query("reason", s.Reason()),
		Body: s.request(changes)}, &result)
	return result, withForceAdvice(err)
}

// refusalOf is the error that the commit of a refused step would end with.
func refusalOf(step apiv1.ConfigStep) error {
	status := map[string]int{apiv1.CodeInvalid: http.StatusBadRequest, apiv1.CodeSyntax: http.StatusBadRequest,
		apiv1.CodeNotFound: http.StatusNotFound, apiv1.CodePreconditionFailed: http.StatusPreconditionFailed}[step.Error.Code]
	return &api.Error{Status: status, Code: step.Error.Code, Message: step.Error.Message, Field: step.Error.Field}
}

// stopsFor finds the warning of a code that stops a step.
func stopsFor(step apiv1.ConfigStep, code string) bool {
	return slices.ContainsFunc(step.Warnings, func(w apiv1.ConfigWarning) bool { return w.Stops && w.Code == code })
}

// checkOpen fails for a namespace in which the caller may read nothing, which would otherwise look empty.
func (s session) checkOpen(ctx context.Context, namespace string) error {
	var target apiv1.ConfigTarget
	switch err := s.API.Get(ctx, api.Path("configs", "namespace"), api.Query("namespace", namespace), &target); {
	case api.Status(err) == http.StatusForbidden:
		return err
	case target.SimilarTo != "":
		s.Note("Namespace %s does not exist, but %s does. Ids are case-sensitive.", namespace, target.SimilarTo)
	}
	return nil
}

// assumePlan stands in for the plan of a node of an older release, so that pipelines work during an upgrade. It
// compares texts only, and leaves all checks to the commit.
func (s session) assumePlan(ctx context.Context, entries []entry) error {
	s.Note("The node runs an older release, so this plan has no listeners and no warnings.")
	stored, listed := map[apiv1.ConfigKey]apiv1.ConfigSummary{}, map[string]bool{}
	for i := range entries {
		c := entries[i].change
		if !listed[c.Namespace] {
			all, err := s.list(ctx, c.Namespace)
			if listed[c.Namespace] = true; err != nil {
				return err
			}
			for _, summary := range all {
				stored[summary.ConfigKey] = summary
			}
		}
		entries[i].step = assumeStep(c, stored[keyOf(c)])
	}
	return nil
}

func assumeStep(c apiv1.ConfigChange, stored apiv1.ConfigSummary) apiv1.ConfigStep {
	step := apiv1.ConfigStep{ConfigKey: keyOf(c), Action: c.Action, Outcome: apiv1.StepUpdated, Gray: c.Gray, MD5: config.MD5(c.Content)}
	if c.Gray == nil {
		step.Replaces = stored.Formal
	} else if i := slices.IndexFunc(stored.Grays, func(v apiv1.ConfigVersion) bool { return v.GrayName() == c.Gray.Name }); i >= 0 {
		step.Replaces = &stored.Grays[i]
	}
	switch {
	case c.Action == apiv1.ConfigDelete:
		step.Outcome = apiv1.StepDeleted
	case step.Replaces == nil:
		step.Outcome = apiv1.StepCreated
	case step.Replaces.MD5 == step.MD5:
		step.Outcome = apiv1.StepUnchanged
	case c.SkipExisting:
		step.Outcome, step.Reason = apiv1.StepSkipped, apiv1.ReasonExists
	}
	return step
}

func keyOf(c apiv1.ConfigChange) apiv1.ConfigKey {
	return apiv1.ConfigKey{Namespace: c.Namespace, Group: c.Group, DataID: c.DataID}
}
