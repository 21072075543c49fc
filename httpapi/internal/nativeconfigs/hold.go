package nativeconfigs

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configservice"
)

func (h handlers) hold(c *rest.Call, _ *struct{}) (apiv1.ConfigHold, error) {
	out := apiv1.ConfigHold{Set: h.service.Holds(), Copies: []apiv1.ConfigCopy{}}
	if !out.Set {
		return out, nil
	}
	watches, unanswered := h.roster.Listeners(c, configservice.ListenerQuery{Held: true})
	slices.SortFunc(watches, func(a, b configservice.Listening) int {
		return cmp.Or(a.Key.Compare(b.Key), cmp.Compare(a.Address, b.Address))
	})
	for _, w := range slices.CompactFunc(watches, func(a, b configservice.Listening) bool { return a.Key == b.Key }) {
		out.Copies = append(out.Copies, apiv1.ConfigCopy{ConfigKey: apiv1.ConfigKey(w.Key), Address: w.Address})
	}
	out.Unanswered = unanswered
	return out, nil
}

func (handlers) release(c *rest.Call, _ *struct{}) (apiv1.Result, error) {
	return c.Commit(config.HoldChange{Release: true})
}
