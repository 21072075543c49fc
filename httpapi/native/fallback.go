package native

import (
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// fallbacks are for administrators, since a rule discloses addresses and can send test traffic to production.
// The list of namespaces has the rules.
type fallbacks struct{ *API }

func (h fallbacks) endpoints() []rest.Endpoint {
	read, write := request.RoutineReads, request.AdminWrite
	return rest.Tagged("namespaces",
		rest.JSON(rest.Put("/fallback", "putFallback", "Set the sources to which a namespace or group falls back", write), h.put),
		rest.JSON(rest.Delete("/fallback", "deleteFallback", "Remove a fallback", write), h.delete),
		rest.JSON(rest.Get("/fallback/plan", "planFallback", "Say what setting or removing a fallback would do", read), h.plan),
		rest.JSON(rest.Get("/fallback/wait", "waitForFallback", "Wait until all consumers have the lists that follow from a fallback, or from its removal", read), h.wait),
	)
}

// FallbackChange is the input of a conditional change to a fallback.
type FallbackChange struct {
	apiv1.FallbackQuery
	rest.Conditional
}

type putFallback struct {
	FallbackChange
	Body apiv1.FallbackSpec
}

type fallbackWaitQuery struct {
	apiv1.SourcesQuery
	apiv1.WaitQuery
	Since uint64 `query:"since" doc:"The index of the change. Services that stopped using the fallback before it are left out."`
}

// ruleFrom parses the rule of a request.
func (h fallbacks) ruleFrom(c *rest.Call, q apiv1.FallbackQuery, sources []string) (*fallback.Rule, error) {
	if err := onceEach(c, "namespace", "group"); err != nil {
		return nil, err
	}
	return fallback.Parse(fallback.Scope(q), sources)
}

// sourcesOf also has an empty parameter, which the decoder drops. It must not read as a removal.
func sourcesOf(c *rest.Call) []string { return c.Request.Gin.Request.URL.Query()["source"] }

func (h fallbacks) put(c *rest.Call, in *putFallback) (apiv1.Result, error) {
	if len(in.Body.Sources) == 0 {
		return apiv1.Result{}, registry.Invalid("sources", "", "must name at least one; DELETE removes the fallback")
	}
	return h.commit(c, in.FallbackChange, in.Body.Sources)
}

func (h fallbacks) delete(c *rest.Call, in *FallbackChange) (apiv1.Result, error) {
	return h.commit(c, *in, nil)
}

func (h fallbacks) commit(c *rest.Call, in FallbackChange, sources []string) (apiv1.Result, error) {
	rule, err := h.ruleFrom(c, in.FallbackQuery, sources)
	if err != nil {
		return apiv1.Result{}, err
	}
	return in.Commit(c, *rule)
}

// plan fails where the change would be refused.
func (h fallbacks) plan(c *rest.Call, q *apiv1.SourcesQuery) (out apiv1.FallbackPlan, err error) {
	rule, err := h.ruleFrom(c, q.FallbackQuery, sourcesOf(c))
	if err != nil {
		return out, err
	}
	present := h.Inspector.Fallbacks().Get(rule.Scope)
	out.Present, out.Sources, out.Tag = present.Names(), rule.Names(), tag.Fallback(present)
	f, err := h.forecast(c, []planner.Change{planner.Fallback{Rule: rule}})
	if err != nil {
		return out, err
	}
	for i, lender := range rule.Lenders() {
		if !h.State.IsMirror(lender.Namespace) && !slices.ContainsFunc(h.State.Services(lender.Namespace), func(s *registry.Service) bool { return lender.Covers(s.Key) && !s.OnlyBorrows() }) {
			out.Unknown = append(out.Unknown, out.Sources[i])
		}
	}
	plan, err := planReport{API: h.API, call: c, Forecast: f, detail: true}.build()
	out.ListSwitches = plan.ListSwitches
	out.Judgement = plan.Judgement
	out.Incomplete = plan.Incomplete
	return out, err
}

func (h fallbacks) wait(c *rest.Call, q *fallbackWaitQuery) (out apiv1.Rollout, err error) {
	rule, err := h.ruleFrom(c, q.FallbackQuery, sourcesOf(c))
	if err != nil {
		return out, err
	}
	w, err := h.waitFrom(c, q.WaitQuery)
	if err != nil {
		return out, err
	}
	return w.Run(&waiting.Fallback{Rule: rule, Since: q.Since})
}
