package native

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/timeline"
)

type standingWaitQuery struct {
	apiv1.SelectorQuery
	End bool `query:"end" doc:"Wait until all consumers have the instances back. Otherwise, wait until nobody can call them."`
	apiv1.WaitQuery
}

func (h standingDrains) wait(c *rest.Call, q *standingWaitQuery) (out apiv1.Rollout, err error) {
	s, err := h.selectorFrom(c, q.SelectorQuery, auth.Read, auth.Write)
	if err != nil {
		return out, err
	}
	r, err := h.waitRequest(c, q.WaitQuery)
	if err != nil {
		return out, err
	}
	before, err := h.latestRule(c, s)
	if err != nil {
		return out, err
	}
	after := before
	if (before == nil) == q.End {
		if out, err = h.awaitEverywhere(c, r, s, q); err != nil {
			return out, err
		}
		// Services finish one after the other, and the first ones may have got their instances back meanwhile.
		if after, err = h.latestRule(c, s); err != nil {
			return out, err
		}
	}
	out.ServiceKey = apiv1.ServiceKey{Namespace: s.Namespace, Group: s.Group, Service: s.Service}
	if why := undone(before, after, q.End); why != "" {
		out.Done, out.Behind, out.Failure = false, []apiv1.Subscriber{}, fmt.Sprintf("the standing drain %s of namespace %s %s", s, s.Namespace, why)
	} else if why := h.escapes(c, s, h.forecast()); why != "" && !q.End {
		out.Done, out.Failure = false, why
	}
	return out, nil
}

// latestRule reads the rule of a selector linearizably. It is nil if there is none.
func (h standingDrains) latestRule(c *rest.Call, s *standing.Selector) (*standing.Rule, error) {
	if err := c.Request.CatchUp(c); err != nil {
		return nil, request.LateRead(err, noMajority)
	}
	return h.standingDrains().Get(s), nil
}

// awaitEverywhere is awaitSelected in this cluster and in those that mirror the namespace.
func (h standingDrains) awaitEverywhere(c *rest.Call, r waits.Request, s *standing.Selector, q *standingWaitQuery) (out apiv1.Rollout, err error) {
	selector := &apiv1.DrainSelector{Namespace: s.Namespace, Group: s.Group, Service: s.Service, Select: s.Terms}
	others, err := h.cross(c, &r, apiv1.LinkWait{Namespace: s.Namespace, Selector: selector, End: q.End, Limit: q.Limit})
	if err != nil {
		return out, err
	}
	defer others.stop()
	out, err = h.awaitSelected(c, r, s, q)
	if err == nil {
		others.join(&out)
	}
	return out, err
}

// awaitSelected waits for the services that have, or have lately had, a matching instance. One that registers later is in no list.
func (h standingDrains) awaitSelected(c *rest.Call, r waits.Request, s *standing.Selector, q *standingWaitQuery) (apiv1.Rollout, error) {
	r.Matched = map[string]bool{}
	for _, svc := range h.allCovered(s) {
		matched, unknown := h.concerns(s, svc)
		if matched {
			r.Matched[svc.Key.FullName()] = true
		}
		if matched || unknown {
			r.Services = append(r.Services, svc.Key)
		}
	}
	if len(r.Services) == 0 {
		return apiv1.Rollout{Done: true, Behind: []apiv1.Subscriber{}, Warnings: []string{"No instance matches the selector."}}, nil
	}
	if !q.End {
		r.Selector = s
	}
	result, err := h.await(c, r)
	if err != nil {
		return apiv1.Rollout{}, err
	}
	return waitReport{api: h.API, call: c, request: &r, selected: true, Result: &result}.rollout(q.Limit), nil
}

// concerns reports whether a service has or had a matching instance, or has lately lost one whose values this node no longer knows,
// as after its restart. That instance may still run, and be in the list of a consumer that is behind.
func (h standingDrains) concerns(s *standing.Selector, svc *registry.Service) (matched, unknown bool) {
	const lately = 10 * time.Minute
	if slices.ContainsFunc(svc.Instances(), s.Matches) {
		return true, false
	}
	history := h.Waits.History(svc.Key)
	events := h.Inspector.Events(timeline.Query{Namespace: s.Namespace, Grouped: svc.Key.Grouped, Since: h.Now().Add(-lately).UnixMilli()})
	forgotten := func(e *timeline.Event) bool {
		return (e.Kind.Removal() || e.Detail == mirror.Copied) && e.Index <= history.Oldest() && svc.Instance(e.Address) == nil
	}
	byAddress := func(e *timeline.Event) bool {
		return forgotten(e) && e.Kind.Removal() && s.Matches(&registry.Instance{Spec: registry.Spec{Address: e.Address}})
	}
	return len(waits.Selected(s, history)) > 0 || slices.ContainsFunc(events, byAddress), slices.ContainsFunc(events, forgotten)
}

// undone says why the change that a wait is for is not in force, or is "". It takes the rule before and after the wait.
func undone(before, after *standing.Rule, ended bool) string {
	switch {
	case ended && after != nil:
		return "is in force"
	case ended:
		return ""
	case after == nil:
		return "is not in force: it was ended, has expired or was never set"
	case after.Index != before.Index:
		return "was ended and set again during the wait"
	}
	return ""
}
