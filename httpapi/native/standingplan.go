package native

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// maxShares bounds the instances that the plan of a host or a standing drain lists.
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
	rules, services := h.Inspector.StandingDrains(), h.covered(c, s)
	if err := c.Request.Reserve(serviceBytes * len(services)); err != nil {
		return out, err
	}
	if present := rules.Get(s); present != nil {
		out.Present = new(describeRule(present))
	}
	if !q.End {
		if err := cmp.Or(rules.Room(s), h.room(c, s)); err != nil {
			return out, err
		}
		for _, t := range s.Unmatched(services) {
			out.Unmatched = append(out.Unmatched, apiv1.UnmatchedTerm(t))
		}
	}
	unseen := func(svc *registry.Service) bool {
		return !c.MayRead(svc.Key) && slices.ContainsFunc(svc.Instances(), s.Matches)
	}
	out.Partial = slices.ContainsFunc(h.allCovered(s), unseen)
	out.ReadOnly = !c.May(auth.Write, coveredBy(s))
	out.Matched = countRule(&standing.Rule{Selector: *s}, services).Instances
	r := planReport{API: h.API, call: c, detail: true, room: maxShares}
	r.selects = func(_ registry.ServiceKey, in *registry.Instance) bool { return s.Matches(in) }
	changes := []planner.Change{planner.Drain{Selector: *s, End: q.End}}
	if q.Everywhere {
		r.only = s.Namespace
		changes = append(h.inSources(c, *s, q.End), changes...)
	}
	r.Forecast, err = h.forecast(c, changes)
	if err != nil {
		return out, err
	}
	if !q.End {
		out.Escapes = h.escapes(c, s, r.Forecast)
	}
	out.DrainPlan, err = r.build()
	return out, err
}

// inSources sets or ends a rule in the other namespaces that its own borrows from, as far as the caller may plan that.
func (h standingDrains) inSources(c *rest.Call, s standing.Selector, end bool) (changes []planner.Change) {
	own := s.Namespace
	seen := map[string]bool{own: true}
	for _, r := range h.Inspector.Fallbacks().All() {
		for _, lender := range r.Sources {
			if r.Namespace != own || seen[lender.Namespace] {
				continue
			}
			seen[lender.Namespace] = true
			s.Namespace = lender.Namespace
			spared := !end && s.Terms[0] == standing.All && h.State.IsMirror(s.Namespace) // a drain of everything fails over to it
			if !spared && mayCover(c, &s, auth.Read, auth.Write) == nil {
				changes = append(changes, planner.Drain{Selector: s, End: end})
			}
		}
	}
	return changes
}

// escapes says why a provider gets calls although the selector matches it, or is "".
func (h standingDrains) escapes(c *rest.Call, s *standing.Selector, f *planner.Forecast) string {
	key, found := s.HalfHeld(h.State.Services(s.Namespace))
	switch {
	case !found:
		return h.borrowedMatches(c, s, f)
	case !c.MayRead(key.Service):
		return "a provider" + apiv1.EscapesDrain
	}
	return hostPort(key.Address()) + " of " + key.Service.Name() + apiv1.EscapesDrain
}
