package traffic

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// everywhere is the scope in all namespaces.
func (d hostDrain) everywhere() apiv1.InstanceKey {
	scope := d.scope
	scope.Namespace = ""
	return scope
}

// namesNamespace reports whether the user has limited this very command. A context or a variable is easily forgotten.
func (d hostDrain) namesNamespace() bool { return d.Cmd.Flags().Changed("namespace") }

// checkOtherNamespaces stops a drain that would leave a part of the host in traffic, unless -n asks for that.
func (d hostDrain) checkOtherNamespaces(ctx context.Context) error {
	others, err := d.otherNamespaces(ctx)
	switch {
	case err != nil, len(others) == 0:
		return err
	case d.namesNamespace():
		d.Note("Warning: the address also has instances in %s, which stay in traffic; -A drains all namespaces.", namespaceList(others))
		return nil
	}
	return cli.Usagef("nothing was changed: %s has instances in %s, which would stay in traffic.\nPass -A to drain all namespaces, or -n %s for only that one",
		inspect.Address(d.scope.IP, d.scope.Port), namespaceList(others), d.scope.Namespace)
}

// otherNamespaces are those outside the scope in which the address has an enabled instance. It counts them first, since
// most hosts have none.
func (d hostDrain) otherNamespaces(ctx context.Context) (ids []string, err error) {
	if d.scope.Namespace == "" {
		return nil, nil
	}
	var totals [2]int
	for i, scope := range []apiv1.InstanceKey{d.scope, d.everywhere()} {
		query := api.InstanceQuery(scope)
		query.Set("limit", "1")
		var page apiv1.Page[apiv1.Instance]
		if err := d.API.Get(ctx, api.Path("instances"), query, &page); err != nil {
			return nil, err
		}
		totals[i] = page.Total
	}
	if totals[0] == totals[1] {
		return nil, nil
	}
	all, err := inspect.ListInstances(ctx, d.Session, api.InstanceQuery(d.everywhere()))
	for _, in := range all {
		if in.Enabled && in.Namespace != d.scope.Namespace {
			ids = append(ids, in.Namespace)
		}
	}
	return slices.Compact(ids), err
}

// unlessDrainedElsewhere fails an undo that has left a part of the host drained, unless -n asks for that.
func (d hostDrain) unlessDrainedElsewhere(ctx context.Context) error {
	if d.scope.Namespace == "" {
		return nil
	}
	overrides, err := overridesAt(ctx, d.Session, d.everywhere())
	if err != nil {
		return cli.Exitf(cli.ExitDiffers, "the drain has ended in namespace %s, but the others are unknown: %v", d.scope.Namespace, err)
	}
	var others []string
	for _, o := range overrides {
		if o.Drain != nil && o.Drain.Host {
			others = append(others, o.Namespace)
		}
	}
	if len(others) == 0 {
		return nil
	}
	left := "the host is still drained in " + namespaceList(slices.Compact(others)) + ": pass -A to end that too"
	if d.namesNamespace() {
		d.Note("Warning: %s.", left)
		return nil
	}
	return cli.Exitf(cli.ExitDiffers, "%s", left)
}

func namespaceList(ids []string) string {
	if len(ids) == 1 {
		return "namespace " + ids[0]
	}
	return "the namespaces " + strings.Join(ids, ", ")
}
