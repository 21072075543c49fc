package inspect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const borrowedHeader = "FALLBACK"

// sourceOf is "" for a service that borrows nothing.
func sourceOf(b *apiv1.Borrowed) string {
	if b == nil {
		return ""
	}
	return fmt.Sprintf("%s (%d available)", b.From, b.Serving)
}

// serviceAt is the service of a source that lends to a borrower.
func serviceAt(source string, borrower apiv1.ServiceKey) apiv1.ServiceKey {
	namespace, group, _ := strings.Cut(source, "/")
	return apiv1.ServiceKey{Namespace: namespace, Group: cmp.Or(group, borrower.Group), Service: borrower.Service}
}

// borrowersIn has those services of a scope that borrow now.
func borrowersIn(ctx context.Context, s *cli.Session, scope apiv1.ServiceKey) (map[apiv1.ServiceKey]apiv1.Service, error) {
	all, err := api.List[apiv1.Service](ctx, s.API, api.Path("services"), api.ServiceQuery(scope))
	borrowers := map[apiv1.ServiceKey]apiv1.Service{}
	for _, v := range all {
		if v.Borrowed != nil {
			borrowers[v.ServiceKey] = v
		}
	}
	return borrowers, err
}

// listBorrowed has the borrowed instances that a filter selects. It is empty for all namespaces, where the sources list them.
func listBorrowed(ctx context.Context, s *cli.Session, scope apiv1.ServiceKey, filter url.Values) ([]apiv1.Instance, error) {
	if scope.Namespace == "" || filter.Has("client") {
		return nil, nil
	}
	filter = maps.Clone(filter)
	filter.Set("borrowed", "true")
	return ListInstances(ctx, s, filter)
}

// listWithBorrowed reads own and borrowed instances, for a view. Changes apply to own instances only.
func listWithBorrowed(ctx context.Context, s *cli.Session, scope apiv1.ServiceKey, filter url.Values) ([]apiv1.Instance, error) {
	own, err := ListInstances(ctx, s, filter)
	if err != nil {
		return nil, err
	}
	borrowed, err := listBorrowed(ctx, s, scope, filter)
	if len(borrowed) == 0 {
		return own, err
	}
	return SortByInstance(append(own, borrowed...), func(in apiv1.Instance) apiv1.InstanceKey { return in.InstanceKey }), err
}

// UnlessBorrowed is an error that names the source, if a key selects a borrowed instance.
func UnlessBorrowed(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
	found, err := listBorrowed(ctx, s, key.ServiceKey, api.InstanceQuery(key))
	if len(found) == 0 {
		return err
	}
	in := found[0]
	there := serviceAt(in.BorrowedFrom, in.ServiceKey)
	mirrors, _ := MirrorsAmong(ctx, s, there.Namespace) // only for the advice
	if m := mirrors[there.Namespace]; m != nil {
		return cli.Exitf(cli.ExitFailure, "%s comes from a fallback to the mirror %s: change it in the other cluster of link %s, as %s -n %s; a drain with -n %[2]s stops only this site's calls",
			output.Escape(InstanceName(in.InstanceKey)), m.Namespace, m.Link, output.Escape(spell.Service(there)), m.Source)
	}
	return cli.Exitf(cli.ExitFailure, "%s comes from a fallback to %s: change it there, as %s -n %s",
		output.Escape(InstanceName(in.InstanceKey)), in.BorrowedFrom, output.Escape(spell.Service(there)), there.Namespace)
}

// MirrorsAmong makes no request for the default namespace, which cannot be a mirror.
func MirrorsAmong(ctx context.Context, s *cli.Session, namespaces ...string) (api.Mirrors, error) {
	if !slices.ContainsFunc(namespaces, func(id string) bool { return id != registry.DefaultNamespace }) {
		return nil, nil
	}
	mirrors, err := s.API.Mirrors(ctx)
	maps.DeleteFunc(mirrors, func(id string, _ *apiv1.Mirror) bool { return !slices.Contains(namespaces, id) })
	return mirrors, err
}
