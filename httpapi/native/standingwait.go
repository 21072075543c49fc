package native

import (
	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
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
	w, err := h.waitFrom(c, q.WaitQuery)
	if err != nil {
		return out, err
	}
	escapes := func() string { return h.escapes(c, s, planner.Unchanged(h.planState(c))) }
	return w.Run(&waiting.StandingDrain{Selector: s, Ended: q.End, Escapes: escapes})
}
