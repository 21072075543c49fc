package api

import (
	"context"
	"net/url"
	"slices"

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
	return plan, c.explainOlder(err, "fallbacks")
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
