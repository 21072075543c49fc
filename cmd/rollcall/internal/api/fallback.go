package api

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// SourcesQuery is the parameters of a fallback's plan and wait. Without sources they are about its removal.
func SourcesQuery(namespace, group string, sources []string) url.Values {
	query := Query("namespace", namespace, "group", group)
	query["source"] = sources
	return query
}

// PlanFallback takes a SourcesQuery. It fails if the cluster would refuse the change.
func (c *Client) PlanFallback(ctx context.Context, query url.Values) (plan apiv1.FallbackPlan, err error) {
	err = c.Get(ctx, Path("fallback", "plan"), query, &plan)
	return plan, err
}

// OnlyBorrows reports whether a service is listed only because of a fallback.
func OnlyBorrows(s apiv1.Service) bool {
	return s.Borrowed != nil && s.Instances == 0 && !s.Manual && s.MinInstances == nil
}

// OwnServices lists the services of some namespaces, or of all, without those that only borrow and those of mirrors.
func (c *Client) OwnServices(ctx context.Context, namespaces ...string) (keys []apiv1.ServiceKey, err error) {
	all, err := ListIn[apiv1.Service](ctx, c, Path("services"), namespaces)
	if err != nil {
		return nil, err
	}
	mirrors, err := c.Mirrors(ctx)
	for _, s := range slices.DeleteFunc(all, func(s apiv1.Service) bool { return OnlyBorrows(s) || mirrors[s.Namespace] != nil }) {
		keys = append(keys, s.ServiceKey)
	}
	return keys, err
}

// NamespacesOf has the namespace of each source of a fallback.
func NamespacesOf(sources []string) (ids []string) {
	for _, source := range sources {
		id, _, _ := strings.Cut(source, "/")
		ids = append(ids, id)
	}
	return ids
}

// Namespaces are all that the caller may read.
type Namespaces []apiv1.Namespace

// Has reports whether one has an id.
func (all Namespaces) Has(id string) bool {
	return slices.ContainsFunc(all, func(n apiv1.Namespace) bool { return n.ID == id })
}

// Sources are those that a namespace, or a group in it, falls back to. A group without a rule has that of its namespace.
func (all Namespaces) Sources(namespace, group string) (sources []string) {
	for _, n := range all {
		for _, f := range n.Fallbacks { // that of the namespace comes first
			if n.ID == namespace && (f.Group == "" || f.Group == group) {
				sources = f.Sources
			}
		}
	}
	return sources
}

// ReplacedMirror is the warning for new sources that lack a live mirror of the present ones, and name a namespace that
// does not exist. Otherwise it is "".
func (all Namespaces) ReplacedMirror(namespace, group string, sources []string, exists func(id string) bool) string {
	mirrors := MirrorsAmong(all)
	wanted := NamespacesOf(sources)
	present := NamespacesOf(all.Sources(namespace, group))
	lost := slices.IndexFunc(present, func(id string) bool {
		return mirrors[id] != nil && mirrors[id].State == apiv1.MirrorLive && !slices.Contains(wanted, id)
	})
	unknown := slices.IndexFunc(wanted, func(id string) bool { return !exists(id) })
	if lost < 0 || unknown < 0 {
		return ""
	}
	return fmt.Sprintf("Warning: the fallback of %s would replace the live mirror %s by %s, which does not exist here, so its services would no longer fail over.",
		strings.TrimSuffix(namespace+"/"+group, "/"), present[lost], wanted[unknown])
}
