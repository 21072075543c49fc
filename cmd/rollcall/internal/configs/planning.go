package configs

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// countTime is how long a node may count listeners for a plan.
const countTime = 3 * time.Second

// request holds changes with the options of the command line.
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
func (s *session) plan(ctx context.Context, changes ...apiv1.ConfigChange) (plan apiv1.ConfigPlan, err error) {
	if len(changes) > 0 {
		s.awaitReturn(ctx, keyOf(changes[0]))
	}
	if s.older == nil {
		err = s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "plan"), Body: s.request(changes),
			Repeatable: true, Hold: countTime}, &plan)
	}
	if api.IsNotFound(err) && s.given("draft") {
		return plan, errNoDrafts
	}
	if api.IsNotFound(err) {
		s.Note("The node runs an older release, so the plan does not count listeners or compare namespaces.")
		s.older = newOlderNode(s.API)
	}
	if s.older != nil {
		return s.older.plan(ctx, s.request(changes))
	}
	switch {
	case err != nil:
		return plan, err
	case len(plan.Steps) != len(changes):
		return plan, errors.New("the node's plan does not have a step for each change")
	}
	return plan, s.checkApproval(plan.Steps)
}

// commit sends changes that take effect together.
func (s session) commit(ctx context.Context, changes ...apiv1.ConfigChange) (result apiv1.ConfigResult, err error) {
	body := s.request(changes)
	if s.older != nil {
		body = s.older.understood(body)
	}
	err = s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "changes"), Query: api.Query("reason", s.Reason()), Body: body}, &result)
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
	case api.IsNotFound(err), api.Status(err) == http.StatusBadRequest: // an older node, or an id that holds nothing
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
