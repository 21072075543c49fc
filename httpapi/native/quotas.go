package native

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/quotaedit"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// QuotaState reads the quotas and the usage of this node's state. No method blocks.
type QuotaState interface {
	Summary() *usage.Summary
	Inspect(func(usage.View))
}

// Quotas serves the quotas of namespaces and the state budget. All fields are required.
type Quotas struct {
	State QuotaState
	// Budget is the smallest budget of all members, 0 for none, and whose it is. It bounds its wait.
	Budget func(context.Context) (bytes int64, node string)
}

// Endpoints returns the endpoints.
func (h Quotas) Endpoints() []rest.Endpoint {
	return rest.Tagged("namespaces",
		rest.JSON(rest.Get("/quotas", "listQuotas", "List the quotas and the usage of namespaces", request.Shared), h.list),
		rest.JSON(rest.Put("/quota", "putQuota", "Replace the quota of a namespace", request.AdminWrite), h.put),
		rest.JSON(rest.Op{ID: "patchQuota", Method: http.MethodPatch, Path: "/quota",
			Summary: "Change some limits of a namespace's quota, atomically", Access: request.AdminWrite}, h.patch),
		rest.JSON(rest.Delete("/quota", "deleteQuota", "Remove the quota of a namespace", request.AdminWrite), h.delete),
		rest.JSON(rest.Get("/budget", "getBudget", "Show the size of the state and its budget", request.Shared), h.budget),
	)
}

// list shows the namespaces that hold anything or have a quota, as far as the caller may read them.
func (h Quotas) list(c *rest.Call, paging *rest.Paging) (apiv1.Page[apiv1.NamespaceQuota], error) {
	var used map[string]registry.Amount
	var configs map[string]config.Weight
	h.State.Inspect(func(v usage.View) {
		used, configs = maps.Collect(v.Ledger().Namespaces()), maps.Collect(v.ConfigWeights().Weights())
	})
	quotas, ids := h.State.Summary().Quotas, slices.AppendSeq(slices.Collect(maps.Keys(used)), maps.Keys(configs))
	for _, q := range quotas {
		ids = append(ids, q.Namespace)
	}
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return !c.May(auth.Read, auth.Namespace(id)) })
	return rest.Paginate(*paging, slices.Values(ids), rest.ByName, func(id string) apiv1.NamespaceQuota {
		return apiv1.NamespaceQuota{Namespace: id, Quota: view.Quota(quotas.Get(id)), Used: apiv1.Usage(used[id]), Configs: apiv1.ConfigUsage(configs[id]),
			Tag: tag.Quota(quotas.Get(id))}
	})
}

// QuotaRef selects a namespace, which need not exist, for a change of its quota.
type QuotaRef struct {
	Namespace string `query:"namespace" required:"true" example:"staging"`
	rest.Conditional
}

type putQuota struct {
	QuotaRef
	Body apiv1.QuotaPut
}

func (h Quotas) put(c *rest.Call, in *putQuota) (apiv1.Result, error) {
	q := in.Body
	return h.patch(c, &patchQuota{in.QuotaRef, apiv1.QuotaPatch{Instances: &q.Instances, Services: &q.Services, Bytes: &q.Bytes, ConfigBytes: q.ConfigBytes}})
}

type patchQuota struct {
	QuotaRef
	Body apiv1.QuotaPatch
}

// patch needs a quotaedit.Editor behind the call's writer, unless it names all limits.
func (h Quotas) patch(c *rest.Call, in *patchQuota) (apiv1.Result, error) {
	if err := patched(in, apiv1.Quota{}).Validate(); err != nil {
		return apiv1.Result{}, err
	}
	const keep = quotaedit.Keep
	return in.Commit(c, command.QuotaSet{Quota: patched(in, apiv1.Quota{Instances: keep, Services: keep, Bytes: keep, ConfigBytes: keep})})
}

// patched is a quota with the limits that a patch names, and others for the rest.
func patched(in *patchQuota, others apiv1.Quota) registry.Quota {
	q := in.Body.Over(others)
	return registry.Quota{Namespace: in.Namespace, Limit: registry.Amount{Instances: q.Instances, Services: q.Services, Bytes: q.Bytes}, ConfigBytes: q.ConfigBytes}
}

func (h Quotas) delete(c *rest.Call, in *QuotaRef) (apiv1.Result, error) {
	return h.put(c, &putQuota{*in, apiv1.QuotaPut{ConfigBytes: new(int64)}})
}

func (h Quotas) budget(c *rest.Call, _ *struct{}) (apiv1.StateBudget, error) {
	bytes, node := h.Budget(c)
	state := h.State.Summary()
	return apiv1.StateBudget{UsedBytes: state.Bytes, BudgetBytes: bytes, Node: node,
		Configs: apiv1.ConfigUsage(state.Configs), HistoryShareBytes: usage.HistoryShare(bytes)}, nil
}
