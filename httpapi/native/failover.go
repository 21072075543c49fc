package native

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

func (a *API) sites(c *rest.Call) planner.Sites {
	mirrors := rest.Map(a.mirrors(), func(m apiv1.Mirror) mirror.Mirror { return mirror.Mirror{Namespace: m.Namespace, Source: m.Source} })
	return planner.NewSites(a.planState(c), mirrors)
}

// addFailover says whether the service of a question would fail over, unless there is nothing that it could fail over to.
func (h events) addFailover(c *rest.Call, out *apiv1.Explanation, q explain.Question) {
	sites := h.sites(c)
	k := q.Service
	if !q.MayRead(k) || sites.Mirrors.Has(k.Namespace) || len(sites.Mirrors) == 0 && sites.Fallbacks.For(k) == nil {
		return
	}
	f := problems.Failover(sites, topology.NewView(h.State, q.MayRead), k, q.Query.Clusters)
	if h.State.Service(k) == nil && f.Mirror == "" { // the name is probably wrong
		return
	}
	out.Failover = f
	out.Facts = append(out.Facts, apiv1.Fact{Check: "failover", OK: f.Verdict == apiv1.VerdictFailover, Detail: f.Summary})
}

func (h troubles) checkFailover(c *rest.Call, _ *struct{}) (apiv1.FailoverFindings, error) {
	out := apiv1.FailoverFindings{Findings: h.misnamedInLinks(c)}
	sites := h.sites(c)
	if len(sites.Mirrors) == 0 {
		return out, nil
	}
	s := h.survey(c, true)
	lost := slices.DeleteFunc(s.problems.List(), func(p apiv1.Problem) bool { return p.Kind != apiv1.ProblemNoFailover })
	for _, k := range sites.Losses(true) {
		if f := problems.LostFailover(sites, s.view, k); f != nil && f.Cause == apiv1.FailoverIsolated {
			lost = append(lost, apiv1.Problem{Kind: apiv1.ProblemNoFailover, ServiceKey: topology.Key(k), Summary: f.Summary, Failover: f})
		}
	}
	for _, alike := range apiv1.ByCause(lost) {
		out.Findings = append(out.Findings, lossFinding(sites, alike))
	}
	ids := unmirrored(sites, &s.clients)
	for _, m := range sites.Mirrors {
		if i := slices.Index(ids, m.Source); i >= 0 {
			ids = slices.Delete(ids, i, i+1)
			out.Findings = append(out.Findings, apiv1.FailoverFinding{
				Problem: fmt.Sprintf("namespace %s has consumers, but only %s fails over to the mirror %s of the other site's %[1]s",
					m.Source, firstOf(sites.Fallbacks.BorrowingNamespaces(m.Namespace)), m.Namespace),
				Advice: "only if " + m.Source + " is meant to call those providers too, add the mirror to its fallback",
				Mirror: m.Namespace, Scopes: []string{m.Source},
			})
		}
	}
	if len(ids) > 0 {
		out.Findings = append(out.Findings, apiv1.FailoverFinding{
			Problem: "namespaces with consumers but no mirror do not fail over to another site: " + firstOf(ids),
			Advice:  "if their services run in both sites, add them to the settings mirror and lend in both, and give them a fallback; see docs/sites.md",
		})
	}
	return out, nil
}

func firstOf(names []string) string {
	const most = 10
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// lossFinding is about problems with one cause. A deliberate isolation gets no advice.
func lossFinding(sites planner.Sites, alike []apiv1.Problem) apiv1.FailoverFinding {
	p := alike[0]
	names := rest.Map(alike, func(p apiv1.Problem) string { return topology.Label(keyOf(p.ServiceKey)) })
	f := apiv1.FailoverFinding{Problem: fmt.Sprintf("%s in %s: %s", firstOf(names), p.Namespace, p.Summary), Mirror: p.Failover.Mirror}
	// The repair comes last, because doctor appends its commands.
	const otherwise = "to isolate this site on purpose, set a standing drain with --reason on the mirror. Otherwise "
	switch p.Failover.Cause {
	case apiv1.FailoverIsolated:
	case apiv1.FailoverDrained:
		f.Advice = otherwise + "end the drain"
		f.DrainedIP = p.Failover.DrainedIP
		if loss := sites.Loss(keyOf(p.ServiceKey)); loss != nil {
			for _, r := range loss.HeldBy {
				f.Drains = append(f.Drains, apiv1.DrainSelector{Namespace: r.Namespace, Group: r.Group, Service: r.Service, Select: r.Terms})
			}
		}
	case apiv1.FailoverGroupRule:
		f.Advice = otherwise + "add the mirror to the group's fallback"
		scopes := rest.Map(alike, func(p apiv1.Problem) string { return p.Namespace + "/" + p.Group })
		f.Scopes = slices.Compact(slices.Sorted(slices.Values(scopes)))
	default:
		f.Advice = otherwise + "add the mirror to the fallback"
		f.Scopes = []string{p.Namespace}
	}
	return f
}

// unmirrored are the namespaces without a mirror in which a service with instances of its own has consumers.
func unmirrored(sites planner.Sites, clients *topology.Report) (ids []string) {
	used := make([]bool, len(clients.Services))
	for _, client := range clients.Clients {
		for _, use := range client.Uses {
			used[use.Service] = used[use.Service] || use.Why != consumers.Denied
		}
	}
	for i, k := range clients.Services {
		if s := sites.Service(k); used[i] && s != nil && s.Len() > 0 {
			ids = append(ids, k.Namespace)
		}
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return sites.Mirrors.Has(id) || sites.HasMirror(id) })
}

// misnamedInLinks finds the namespaces in this node's links that are probably no ids.
func (h troubles) misnamedInLinks(c *rest.Call) []apiv1.FailoverFinding {
	const advice = "links take the id of a namespace, which rollcall namespaces shows: correct the settings mirror and lend in both sites"
	findings := []apiv1.FailoverFinding{}
	add := func(format string, args ...any) {
		findings = append(findings, apiv1.FailoverFinding{Problem: fmt.Sprintf(format, args...), Advice: advice})
	}
	idOfName := func(text string) string {
		return strings.Join(mistakes.NamespacesNamed(h.State.Namespaces(), text), " or ")
	}
	var links []string
	status := h.Links.Status()
	for _, m := range status.Mirrors {
		links = append(links, m.Link)
		if id := idOfName(m.Source); id != "" && m.Instances == 0 {
			add("link %s mirrors %s, which is the name of the namespace with the id %s here, and the mirror is empty", m.Link, m.Source, id)
		}
	}
	for _, loan := range status.Loans {
		links = append(links, loan.Link)
	}
	slices.Sort(links)
	configs := namespaces(h).configCounts(c)
	for _, name := range slices.Compact(links) {
		for _, lent := range h.Links.End(name, func(string) bool { return true }).Lends {
			_, created := form.NamespaceRecord(h.State.Namespaces(), lent)
			if id := idOfName(lent); id != "" {
				add("link %s exports %s, which is the name of the namespace with the id %s", name, lent, id)
			} else if !created && lent != registry.DefaultNamespace && len(h.State.Services(lent))+configs[lent] == 0 {
				add("link %s exports namespace %s, which does not exist", name, lent)
			}
		}
	}
	return findings
}
