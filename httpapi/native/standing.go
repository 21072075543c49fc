package native

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

type standingDrains struct{ *API }

func (h standingDrains) endpoints() []rest.Endpoint {
	read, write := request.Shared, request.UserWrite
	return rest.Tagged("overrides",
		rest.JSON(rest.Get("/standing-drains", "listStandingDrains", "List drains by selector, and count the instances that they exclude", read), h.list),
		rest.JSON(rest.Put("/standing-drain", "putStandingDrain", "Keep the present and future instances of a selector out of traffic", write), h.put),
		rest.JSON(rest.Delete("/standing-drain", "endStandingDrain", "End the standing drain of a selector", write), h.end),
		rest.JSON(rest.Get("/standing-drain/plan", "planStandingDrain", "Say what a standing drain, or its end, would do", read), h.plan),
		rest.JSON(rest.Get("/standing-drain/wait", "waitForStandingDrain", "Wait until all consumers have a standing drain, or its end", read), h.wait),
	)
}

// selectorFrom parses a request's selector, if the caller has one of the permissions for all that it can cover.
func (h standingDrains) selectorFrom(c *rest.Call, ref apiv1.SelectorQuery, anyOf ...auth.Action) (*standing.Selector, error) {
	if err := onceEach(c, "namespace", "group", "service"); err != nil {
		return nil, err
	}
	given := c.Request.Gin.Request.URL.Query()
	s, err := standing.ParseTyped(standing.Selector{Namespace: ref.Namespace, Group: ref.Group, Service: ref.Service, Terms: given["select"]})
	if err != nil {
		return nil, err
	}
	if err := mayCover(c, &s, anyOf...); err != nil {
		return nil, err
	}
	return &s, nil
}

// mayCover is nil if the caller has one of the permissions for all that a selector can cover.
func mayCover(c *rest.Call, s *standing.Selector, anyOf ...auth.Action) error {
	all := coveredBy(s)
	if slices.ContainsFunc(anyOf, func(a auth.Action) bool { return c.May(a, all) }) {
		return nil
	}
	return rest.Errorf(apiv1.CodeForbidden, "%s may not change all that this standing drain can cover, %s:%s:naming/%s: "+
		"narrow it to a group or a service, or ask an administrator", c.Request.Caller.Name, all.Namespace, all.Group, all.Service)
}

// onceEach refuses an empty parameter, as a script sends it for a variable that is not set. The decoder drops it, which would widen a rule.
func onceEach(c *rest.Call, names ...string) error {
	given := c.Request.Gin.Request.URL.Query()
	for _, name := range names {
		if values := given[name]; len(values) > 1 || slices.Contains(values, "") {
			return registry.Invalid(name, values[0], "must be given once and not be empty, or be left out")
		}
	}
	return nil
}

// room keeps the last quarter of each limit for those with wider permissions, so that one service's owner cannot block an evacuation.
func (h standingDrains) room(c *rest.Call, s *standing.Selector) error {
	const inNamespace, inAll = standing.MaxInNamespace * 3 / 4, standing.MaxRules * 3 / 4
	switch rules := h.Inspector.StandingDrains(); {
	case rules.Get(s) != nil:
		return nil
	case len(rules.In(s.Namespace)) >= inNamespace && !c.May(auth.Write, auth.Namespace(s.Namespace)):
		return registry.Invalid("namespace", s.Namespace, fmt.Sprintf("has %d standing drains or more, so another needs the permission to change all its services", inNamespace))
	case len(rules) >= inAll && !c.Admin():
		return registry.Invalid("selector", s.String(), fmt.Sprintf("the cluster has %d standing drains or more, so only an administrator can add one", inAll))
	}
	return nil
}

func coveredBy(s *standing.Selector) auth.Resource {
	all := auth.Namespace(s.Namespace)
	all.Group, all.Service = cmp.Or(s.Group, auth.Any), cmp.Or(s.Name(), auth.Any)
	return all
}

// covered lists the services of a selector that the caller may read.
func (h standingDrains) covered(c *rest.Call, s *standing.Selector) []*registry.Service {
	return h.servicesIn(c, Scope{s.Namespace, s.Group, s.Service})
}

// allCovered also has those that the caller may not read.
func (h standingDrains) allCovered(s *standing.Selector) []*registry.Service {
	return slices.DeleteFunc(h.State.Services(s.Namespace), func(svc *registry.Service) bool { return !s.Covers(svc.Key) })
}

func describeRule(r *standing.Rule) apiv1.StandingDrain {
	return apiv1.StandingDrain{
		DrainSelector: apiv1.DrainSelector{Namespace: r.Namespace, Group: r.Group, Service: r.Service, Select: r.Terms},
		Name:          r.String(), Terms: apiv1.Terms{Reason: r.Reason, Author: r.Author, Until: apiv1.Time(r.Until)}, Since: apiv1.Time(r.Since),
		Tag: tag.StandingDrain(r),
	}
}

// countRule counts what a rule holds of some services.
func countRule(r *standing.Rule, services []*registry.Service) apiv1.CountedDrain {
	out := apiv1.CountedDrain{StandingDrain: describeRule(r)}
	for _, s := range services {
		if !r.Covers(s.Key) {
			continue
		}
		before := out.Instances
		for _, in := range s.Instances() {
			if r.Matches(in) {
				out.Instances++
			}
		}
		out.Services += min(out.Instances-before, 1)
	}
	return out
}

type standingQuery struct {
	Scope
	rest.Paging
}

// list shows a rule to those who may read or change all that it covers, and to those who may read an instance that it holds.
func (h standingDrains) list(c *rest.Call, q *standingQuery) (apiv1.Page[apiv1.CountedDrain], error) {
	var found []apiv1.CountedDrain
	if grouped := (registry.ServiceKey{Grouped: q.grouped()}); grouped.Grouped != "" {
		q.Group, q.Service = grouped.Group(), grouped.Grouped
	}
	rules, name := h.Inspector.StandingDrains(), registry.ServiceKey{Grouped: q.Service}.FullName()
	for _, id := range rules.Namespaces() {
		if !fits(q.Namespace, id) {
			continue
		}
		services := h.servicesIn(c, Scope{id, q.Group, q.Service})
		for _, r := range rules.In(id) {
			inScope := (r.Group == "" || fits(q.Group, r.Group)) && (r.Service == "" || fits(name, r.Name()))
			counted, all := countRule(r, services), coveredBy(&r.Selector)
			if inScope && (counted.Instances > 0 || c.May(auth.Read, all) || c.May(auth.Write, all)) {
				found = append(found, counted)
			}
		}
	}
	key := func(b []byte, d apiv1.CountedDrain) []byte {
		return rest.AppendKey(rest.AppendKey(b, d.Namespace, d.Group, d.Service), d.Select...)
	}
	return rest.Paginate(q.Paging, slices.Values(found), key, func(d apiv1.CountedDrain) apiv1.CountedDrain { return d })
}

// StandingChange is the input of a conditional change to a standing drain.
type StandingChange struct {
	apiv1.SelectorQuery
	rest.Conditional
}

type putStandingDrain struct {
	StandingChange
	Body *apiv1.DrainSpec
}

func (h standingDrains) put(c *rest.Call, in *putStandingDrain) (out apiv1.StandingDrainResult, err error) {
	s, err := h.selectorFrom(c, in.SelectorQuery, auth.Write)
	if err != nil {
		return out, err
	}
	terms, badEnd := h.termsFrom(c, in.Body)
	rule, err := standing.NewRule(standing.Rule{Selector: *s, Reason: terms.Reason, Author: terms.Author, Until: terms.Until})
	if err := cmp.Or(badEnd, err, h.room(c, s)); err != nil {
		return out, err
	}
	if out.Result, err = in.Commit(c, standing.Change{Rule: *rule}); err != nil {
		return out, err
	}
	out.Outcome, out.CountedDrain = apiv1.Drained, countRule(cmp.Or(h.Inspector.StandingDrains().Get(s), rule), h.covered(c, s))
	return out, nil
}

func (h standingDrains) end(c *rest.Call, in *StandingChange) (out apiv1.StandingDrainResult, err error) {
	s, err := h.selectorFrom(c, in.SelectorQuery, auth.Write)
	if err != nil {
		return out, err
	}
	if err := h.awaitDeregistrations(c, s); err != nil {
		return out, err
	}
	rule := standing.Rule{Selector: *s}
	if out.Result, err = in.Commit(c, standing.Change{Rule: rule, End: true}); err != nil {
		return out, err
	}
	services, rules := h.covered(c, s), h.Inspector.StandingDrains()
	out.Outcome, out.CountedDrain = apiv1.NotDrained, countRule(&rule, services)
	out.Tag = 0
	if out.Changed {
		out.Outcome = apiv1.DrainEnded
	}
	named := map[*standing.Rule]bool{}
	for _, svc := range services {
		for _, in := range svc.Instances() {
			if in.Enabled || !s.Matches(in) {
				continue
			}
			out.Disabled++
			for _, other := range rules.Holding(svc.Key, in) {
				if !named[other] {
					named[other], out.HeldBy = true, append(out.HeldBy, describeRule(other))
				}
			}
		}
	}
	return out, nil
}

// unlessHeld is the error for the end of an instance's own drain, while a standing drain holds it.
func (a *API) unlessHeld(key registry.InstanceKey) error {
	holding := a.Inspector.StandingDrains().Holding(key.Service, a.State.Instance(key))
	if len(holding) == 0 {
		return nil
	}
	return rest.Errorf(apiv1.CodeConflict, "%s has no drain of its own now, but gets no traffic until the standing drain %s ends",
		hostPort(key.Address()), holding.Labels())
}
