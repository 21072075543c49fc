package configs

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// missingRecords are the records of the imported namespaces that the cluster lacks. A namespace that goes
// into another does not take its name along.
func (s session) missingRecords(ctx context.Context, from *source, sel selection) ([]registry.Namespace, error) {
	whole := sel.from == "" && len(sel.names) == 0
	records := slices.DeleteFunc(slices.Clone(from.records), func(n registry.Namespace) bool {
		return n.ID == registry.DefaultNamespace || sel.from != sel.to ||
			!whole && n.ID != sel.from && !slices.ContainsFunc(from.ops, func(op config.Op) bool { return op.Key.Namespace == n.ID })
	})
	if len(records) == 0 {
		return nil, nil
	}
	present, err := api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
	slices.SortFunc(records, func(a, b registry.Namespace) int { return strings.Compare(a.ID, b.ID) })
	return slices.DeleteFunc(records, func(n registry.Namespace) bool {
		return slices.ContainsFunc(present, func(p apiv1.Namespace) bool {
			// An empty namespace has no change in the plan that could stop for its similar id.
			return p.ID == n.ID && p.Manual || p.ID != n.ID && strings.EqualFold(p.ID, n.ID) && !s.Allows(apiv1.WarnSimilarNamespace)
		})
	}), err
}

// createRecords notes those that a node refuses: clients can use a namespace without its record.
func (s session) createRecords(ctx context.Context, records []registry.Namespace) error {
	for _, n := range records {
		err := s.API.Do(ctx, api.Request{Method: http.MethodPut, Path: api.Path("namespace"), Query: api.Query("namespace", n.ID, "reason", s.Reason()),
			Body: apiv1.NamespaceSpec{Name: n.Name, Description: n.Description}, IfTag: new(uint64)}, new(apiv1.Result))
		switch status := api.Status(err); {
		case err == nil, api.IsOutdated(err): // a record that somebody has made meanwhile stays
		case status == http.StatusForbidden:
			s.Note("Namespace %s did not get its name %q: that takes an administrator. Clients do not need it.", n.ID, n.Name)
		case status == http.StatusBadRequest:
			s.Note("Namespace %s did not get its name %q: %v", n.ID, n.Name, err)
		default:
			return err
		}
	}
	return nil
}
