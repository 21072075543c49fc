package native

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

type namespaces struct{ *API }

func (h namespaces) endpoints() []rest.Endpoint {
	return rest.Tagged("namespaces",
		rest.JSON(rest.Get("/namespaces", "listNamespaces", "List namespaces", request.Shared), h.list),
		rest.JSON(rest.Put("/namespace", "putNamespace", "Create or rename a namespace", request.NamespaceWrite), h.put),
		rest.JSON(rest.Delete("/namespace", "deleteNamespace", "Delete a namespace without services or configurations", request.AdminWrite), h.delete),
		rest.JSON(rest.Get("/namespace/plan", "planNamespaceDeletion", "Say what the deletion of a namespace would take with it", request.AdminReads), h.plan),
	)
}

// list shows the namespaces that the caller may read, wholly or in part.
func (h namespaces) list(c *rest.Call, paging *rest.Paging) (apiv1.Page[apiv1.Namespace], error) {
	all := map[string]*apiv1.Namespace{}
	entry := func(id string) *apiv1.Namespace {
		if all[id] == nil {
			all[id] = &apiv1.Namespace{ID: id, NamespaceSpec: apiv1.NamespaceSpec{Name: id}}
		}
		return all[id]
	}
	entry(registry.DefaultNamespace)
	for _, record := range h.State.Namespaces() {
		n := entry(record.ID)
		n.Name, n.Description, n.Manual = record.Name, record.Description, true
		n.Tag = tag.Namespace(record)
	}
	rules, borrowing := h.Inspector.Fallbacks(), map[*fallback.Rule]int{}
	for _, s := range h.servicesIn(c, Scope{}) {
		n := entry(s.Key.Namespace)
		n.Services++
		view.Count(&n.Counts, s)
		if _, borrows := s.Source(); borrows {
			borrowing[rules.For(s.Key)]++
		}
	}
	for _, r := range rules.All() {
		scope := auth.Namespace(r.Namespace)
		scope.Group = cmp.Or(r.Group, auth.Any)
		if borrowing[r] > 0 || c.May(auth.Read, scope) {
			n := entry(r.Namespace)
			n.Fallbacks = append(n.Fallbacks, apiv1.Fallback{Group: r.Group, FallbackSpec: apiv1.FallbackSpec{Sources: r.Names()}, Borrowing: borrowing[r], Tag: tag.Fallback(r)})
		}
	}
	for _, m := range h.mirrors() {
		if !mayReadAll(c, m.Namespace) {
			m.Instances, m.Problem = 0, ""
		}
		entry(m.Namespace).Mirror = &m
	}
	configs := h.configCounts(c)
	for id, count := range configs {
		entry(id).Configs = count
	}
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(id string) bool {
		_, stores := configs[id]
		return all[id].Services == 0 && !stores &&
			!c.May(auth.Read, auth.Namespace(id)) && !c.May(auth.Read, auth.Config(id, auth.Any, auth.Any))
	})
	return rest.Paginate(*paging, slices.Values(ids), rest.ByName, func(id string) apiv1.Namespace { return *all[id] })
}

// configCounts counts, by namespace, the configurations that the caller may read.
// A namespace in which the caller may read only MCP servers or agents has the count 0.
func (h namespaces) configCounts(c *rest.Call) map[string]int {
	counts := map[string]int{}
	if all := h.State.Configs(); all != nil {
		for stored := range all.Stored() {
			if k := stored.Key; stored.Live() && c.May(auth.Read, auth.Config(k.Namespace, k.Group, k.DataID)) {
				counts[k.Namespace]++
			} else if name := aiName(stored); name != "" && c.May(auth.Read, auth.AI(k.Namespace, name)) {
				counts[k.Namespace] += 0
			}
		}
	}
	return counts
}

// aiName is the MCP server or agent whose versions a configuration lists, or "".
func aiName(stored *config.Config) string {
	if group := stored.Key.Group; stored.Formal == nil || group != "mcp-server-versions" && group != "agent" {
		return ""
	}
	return stored.Formal.AppName
}

// NamespaceRef selects a namespace other than the default one.
type NamespaceRef struct {
	ID string `query:"namespace" required:"true" example:"staging"`
}

func (r NamespaceRef) validate() error {
	if r.ID == registry.DefaultNamespace {
		return registry.Invalid("namespace", r.ID, "the default namespace cannot be changed")
	}
	if len(r.ID) > registry.MaxNamespace {
		return registry.TooLong("namespace", r.ID, registry.MaxNamespace)
	}
	if !form.NamespaceID(r.ID, registry.MaxNamespace) {
		return registry.Invalid("namespace", r.ID,
			fmt.Sprintf("must be at most %d letters, digits, _ and -", registry.MaxNamespace)).Caused(registry.CauseBadCharacters, "_-")
	}
	return nil
}

type putNamespace struct {
	NamespaceRef
	rest.Conditional
	Body apiv1.NamespaceSpec
}

func (h namespaces) put(c *rest.Call, in *putNamespace) (apiv1.Result, error) {
	n := registry.Namespace{ID: in.ID, Name: cmp.Or(in.Body.Name, in.ID), Description: in.Body.Description}
	if err := cmp.Or(in.validate(), registry.ValidateNamespaceRecord(n)); err != nil {
		return apiv1.Result{}, err
	}
	_, exists := form.NamespaceRecord(h.State.Namespaces(), n.ID)
	return upsert(c, in.Conditional, exists,
		command.NamespaceCreate{Namespace: n}, command.NamespaceUpdate{Namespace: n})
}

func (h namespaces) plan(_ *rest.Call, in *NamespaceRef) (plan apiv1.NamespacePlan, err error) {
	if err := in.validate(); err != nil {
		return plan, err
	}
	outlook := h.State.Dependents(in.ID)
	plan = apiv1.NamespacePlan{Dependents: view.Dependents(outlook.Set), Stops: []apiv1.Stop{}}
	record, _ := form.NamespaceRecord(h.State.Namespaces(), in.ID)
	plan.Tag = tag.Deletion(record, outlook.Set)
	plan.KeepsAccess = outlook.Level < command.LevelNamespaceAccess
	if !outlook.InUse {
		plan.Stops = apiv1.DependentStops(in.ID, plan.Dependents)
	}
	return plan, nil
}

type deleteNamespace struct {
	NamespaceRef
	rest.Conditional
	Allow string `query:"allow" enum:"dependents" doc:"Also end what the plan names. Without it, a namespace with dependents gets 409."`
}

func (h namespaces) delete(c *rest.Call, in *deleteNamespace) (apiv1.Result, error) {
	if err := in.validate(); err != nil {
		return apiv1.Result{}, err
	}
	confirmed := in.Allow == apiv1.StopDependents
	deletion := command.NamespaceDelete{ID: in.ID, Confirmed: confirmed, Cautious: !confirmed}
	if err := h.State.Dependents(in.ID).Check(deletion); err != nil {
		return apiv1.Result{}, err
	}
	return in.Commit(c, deletion)
}
