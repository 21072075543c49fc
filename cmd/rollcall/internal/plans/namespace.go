package plans

import (
	"context"
	"fmt"
	"net/http"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Deletion is the plan for the deletion of a namespace.
type Deletion struct {
	apiv1.NamespacePlan
	Namespace string
	// Unknown says that the node is of 1.4.0, which has no such plan. Stops then says so.
	Unknown bool
}

// AskDeletion asks what depends on a namespace. Only an administrator may.
func AskDeletion(ctx context.Context, s *cli.Session, namespace string) (Deletion, error) {
	d := Deletion{Namespace: namespace}
	err := s.API.Get(ctx, api.Path("namespace", "plan"), api.Query("namespace", namespace), &d.NamespacePlan)
	if !api.IsNotFound(err) {
		return d, err
	}
	d.Unknown = true
	d.Stops = []apiv1.Stop{{Name: apiv1.StopDependents, Message: "the node is too old to name what depends on namespace " + namespace +
		". It drops drafts and histories, and leaves permissions, API tokens and fallbacks in force"}}
	return d, nil
}

// Check fails if the node would refuse the deletion for one of some dependents, whatever is allowed.
func (d Deletion) Check(dependents []apiv1.NamespaceDependent) error {
	for _, one := range dependents {
		if d.KeepsAccess && one.Kind != "draft" && one.Kind != "history" {
			return fmt.Errorf("%s %s would outlive namespace %s: finish the upgrade of all members, or remove that first", one.Kind, one.Name, d.Namespace)
		}
	}
	return nil
}

// PassDeletions is Session.Pass for the stops of deletions. It also shows those that --allow passes, since they name what is lost.
func PassDeletions(s *cli.Session, stops []apiv1.Stop) error {
	if len(s.Unmet(stops)) > 0 {
		return s.Pass(cli.ExitFailure, stops)
	}
	for _, stop := range stops {
		s.Note("Allowed: %s", stop.Message)
	}
	return nil
}

// Request deletes the namespace. Call it after the stops have been passed.
func (d Deletion) Request(s *cli.Session) api.Request {
	query := api.Query("namespace", d.Namespace)
	if len(d.Stops) > 0 && !d.Unknown && s.Allows(apiv1.StopDependents) {
		query.Set("allow", apiv1.StopDependents)
	}
	return api.Request{Method: http.MethodDelete, Path: api.Path("namespace"), Query: query, IfTag: api.Unchanged(true, d.Tag)}
}
