package native

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/registry"
)

// maxShares bounds the instances that the plan of a standing drain lists.
const maxShares = 1000

type standingPlanQuery struct {
	apiv1.SelectorQuery
	End        bool `query:"end" doc:"Plan the end of the drain."`
	Everywhere bool `query:"everywhere" doc:"The other namespaces get the same change. The switches are then those of this namespace."`
}

// plan is for those who may read or change all that the selector covers. It fails where the change would be refused.
func (h standingDrains) plan(c *rest.Call, q *standingPlanQuery) (out apiv1.StandingDrainPlan, err error) {
	s, err := h.selectorFrom(c, q.SelectorQuery, auth.Read, auth.Write)
	if err != nil {
		return out, err
	}
	rules, services := h.standingDrains(), h.covered(c, s)
	if err := c.Request.Reserve(serviceBytes * len(services)); err != nil {
		return out, err
	}
	if present := rules.Get(s); present != nil {
		out.Present = new(describeRule(present))
	}
	after := rules.In(s.Namespace).Without(s)
	if !q.End {
		if err := cmp.Or(rules.Room(s), h.room(c, s)); err != nil {
			return out, err
		}
		after = standing.Rules{{Selector: *s}}
		for _, t := range s.Unmatched(services) {
			out.Unmatched = append(out.Unmatched, apiv1.UnmatchedTerm(t))
		}
	}
	unseen := func(svc *registry.Service) bool {
		return !c.MayRead(svc.Key) && slices.ContainsFunc(svc.Instances(), s.Matches)
	}
	out.Services, out.Partial = []apiv1.ServicePlan{}, slices.ContainsFunc(h.allCovered(s), unseen)
	out.ReadOnly = !c.May(auth.Write, coveredBy(s))
	room, f := maxShares, h.forecast()
	for _, svc := range services {
		if !slices.ContainsFunc(svc.Instances(), s.Matches) {
			continue
		}
		p := f.planService(svc, s.Matches, func(in *registry.Instance) *registry.Instance {
			out.Matched++
			return after.Show(svc.Key, standing.Released(in))
		})
		p.Instances = append([]apiv1.InstanceShare{}, p.Instances[:min(len(p.Instances), room)]...)
		out.Services, room = append(out.Services, p), room-len(p.Instances)
	}
	if q.Everywhere {
		h.changeSources(c, f, *s, q.End)
	}
	if !q.End {
		out.Escapes = h.escapes(c, s, f)
	}
	err = f.complete(c, &out.DrainPlan)
	return out, err
}

// changeSources sets or ends a rule in the forecast of the other namespaces that its own borrows from.
func (h standingDrains) changeSources(c *rest.Call, f *forecast, s standing.Selector, end bool) {
	f.only = s.Namespace
	for _, r := range f.rules.All() {
		if r.Namespace != f.only {
			continue
		}
		for _, lender := range r.Lenders() {
			if !end && s.Terms[0] == standing.All && h.isMirror(lender.Namespace) { // a drain of everything fails over to it
				continue
			}
			s.Namespace = lender.Namespace
			after := standing.Rules{{Selector: s}}
			if end {
				after = h.standingDrains().In(s.Namespace).Without(&s)
			}
			for _, svc := range h.covered(c, &s) {
				if f.changed[svc.Key] == nil && lender.Covers(svc.Key) && slices.ContainsFunc(svc.Instances(), s.Matches) {
					f.planService(svc, s.Matches, func(in *registry.Instance) *registry.Instance { return after.Show(svc.Key, standing.Released(in)) })
				}
			}
		}
	}
}

// escapes says why a provider gets calls although the selector matches it, or is "".
func (h standingDrains) escapes(c *rest.Call, s *standing.Selector, f *forecast) string {
	key, found := s.HalfHeld(h.State.Services(s.Namespace))
	switch {
	case !found:
		return h.borrowedMatches(c, s, f)
	case !c.MayRead(key.Service):
		return "a provider" + apiv1.EscapesDrain
	}
	return hostPort(key.Address()) + " of " + key.Service.Name() + apiv1.EscapesDrain
}
