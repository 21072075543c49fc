package nativeconfigs

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func (handlers) hold(c *call, _ *struct{}) (apiv1.ConfigHold, error) {
	held, err := c.configs.Held(c)
	if err != nil {
		return apiv1.ConfigHold{}, err
	}
	out := apiv1.ConfigHold{Set: held.Set, AwaitsImport: held.AwaitsImport, Copies: []apiv1.ConfigCopy{}, Unanswered: held.Unanswered}
	slices.SortFunc(held.Copies, func(a, b configservice.Listening) int {
		return cmp.Or(a.Key.Compare(b.Key), cmp.Compare(a.Address, b.Address))
	})
	for _, w := range slices.CompactFunc(held.Copies, func(a, b configservice.Listening) bool { return a.Key == b.Key }) {
		out.Copies = append(out.Copies, apiv1.ConfigCopy{ConfigKey: apiv1.ConfigKey(w.Key), Address: w.Address})
	}
	return out, nil
}

func (handlers) release(c *call, _ *struct{}) (apiv1.Result, error) {
	result, err := c.configs.Writer().ReleaseHold(c)
	return apiv1.Result{Index: result.Index, Changed: result.Changed}, err
}
