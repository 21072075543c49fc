package configs

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// countTime is how long a node may count listeners for a plan.
const countTime = 3 * time.Second

// request holds changes with the options of the command line. It allows what a commit would refuse, since pass comes first.
func (s session) request(changes []apiv1.ConfigChange) apiv1.ConfigChanges {
	return apiv1.ConfigChanges{Changes: changes, Force: s.given("force"), Strict: s.given("strict"),
		Allow: []string{apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace}}
}

// plan asks what changes would do. They must fit into one log entry.
func (s session) plan(ctx context.Context, changes ...apiv1.ConfigChange) (apiv1.ConfigPlan, error) {
	plan, err := s.askForPlan(ctx, changes)
	if err == nil && s.awaitReturnFor(ctx, plan) {
		return s.askForPlan(ctx, changes)
	}
	return plan, err
}

func (s session) askForPlan(ctx context.Context, changes []apiv1.ConfigChange) (plan apiv1.ConfigPlan, err error) {
	err = s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "plan"), Body: s.request(changes),
		Repeatable: true, Hold: countTime}, &plan)
	if err != nil {
		return plan, err
	}
	if len(plan.Steps) != len(changes) {
		return plan, errors.New("the node's plan does not have a step for each change")
	}
	if err := s.completePlan(ctx, &plan, configplan.Decide); err != nil {
		return plan, err
	}
	return plan, s.checkApproval(plan.Steps)
}

// awaitReturnFor is awaitReturn if clients that are about to return could change what stops a plan.
func (s session) awaitReturnFor(ctx context.Context, plan apiv1.ConfigPlan) (waited bool) {
	matters := s.given("strict") || hasStop(s.Unmet(plan.Stops), apiv1.WarnLostCanary)
	return matters && s.awaitReturn(ctx, plan.Steps[0].ConfigKey)
}

// awaitReturn waits while the node says that it has just restarted, and so knows only some of the clients.
// It reports whether it has waited, and leaves errors to the requests that follow.
func (s session) awaitReturn(ctx context.Context, k apiv1.ConfigKey) (waited bool) {
	for !s.Allows(apiv1.WarnAbsentMember) {
		r, err := s.rollout(ctx, k, 1)
		if err != nil || !r.Returning {
			break
		}
		if !waited {
			s.Note("The node has just restarted. Waiting up to 20 s for its clients to return.")
		}
		waited = true
		if !clock.Sleep(ctx, time.Second) {
			break
		}
	}
	return waited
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

// checkOpen fails for a namespace in which the caller may read nothing, which would otherwise look empty.
func (s session) checkOpen(ctx context.Context, namespace string) error {
	var target apiv1.ConfigTarget
	switch err := s.API.Get(ctx, api.Path("configs", "namespace"), api.Query("namespace", namespace), &target); {
	case api.Status(err) == http.StatusBadRequest: // an id that holds nothing
	case err != nil:
		return err
	case target.SimilarTo != "":
		s.Note("Namespace %s does not exist, but %s does. Ids are case-sensitive.", namespace, target.SimilarTo)
	}
	return nil
}

func keyOf(c apiv1.ConfigChange) apiv1.ConfigKey {
	return apiv1.ConfigKey{Namespace: c.Namespace, Group: c.Group, DataID: c.DataID}
}
