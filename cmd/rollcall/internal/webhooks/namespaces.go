package webhooks

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// warnOfNamespaces names the ids in the filters that no namespace has. They are no error, since clients can use any id
// without creating it. Like the list of webhooks it needs no leader, and it is silent without the whole list of namespaces.
func warnOfNamespaces(ctx context.Context, s *cli.Session, hooks []apiv1.Webhook) {
	if !slices.ContainsFunc(hooks, func(w apiv1.Webhook) bool { return len(w.Namespaces) > 0 }) {
		return
	}
	var all apiv1.Page[apiv1.Namespace]
	request := api.Request{Path: api.Path("namespaces"), Query: api.Query("limit", "10000"), Local: true}
	if s.API.Do(ctx, request, &all) != nil || all.Next != "" {
		return
	}
	for _, w := range hooks {
		for _, id := range w.Namespaces {
			if !slices.ContainsFunc(all.Items, func(n apiv1.Namespace) bool { return n.ID == id }) {
				s.Note("Warning: %s: no namespace has the id %q, so no events come from it.%s Correct the key namespaces in the settings file "+
					"of every node, unless the namespace is yet to come.", w.Name, id, didYouMean(all.Items, id))
			}
		}
	}
}

// didYouMean suggests the namespaces that have a text as their id or name, in any case.
func didYouMean(all []apiv1.Namespace, typed string) string {
	named := cli.NamespacesNamed(all, typed)
	var quoted []string
	for _, n := range all {
		if strings.EqualFold(n.ID, typed) || slices.Contains(named, n.ID) {
			quoted = append(quoted, strconv.Quote(n.ID))
		}
	}
	if len(quoted) == 0 {
		return ""
	}
	return " Did you mean " + strings.Join(quoted, " or ") + "?"
}
