package admission

import (
	"cmp"
	"fmt"
	"math"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Mirrors grow only while the state is below mirrorPercent of the budget, or neededPercent for what local consumers depend on. They shrink
// to the same marks when it passes giveWayPercent. All lie below the reserve, where local clients begin to be refused.
const mirrorPercent, neededPercent, giveWayPercent = 70, 75, 76

// MirrorRoom is that of a namespace.
func (g *Gate) MirrorRoom(namespace string) (r usage.MirrorRoom) {
	const unlimited = math.MaxInt64 / 2
	g.state.Inspect(func(v usage.View) { r.Held = v.Ledger().Namespace(namespace) })
	summary, budget := g.state.Summary(), g.budget.Load()
	quota, limited := summary.Quotas.Of(namespace)
	r.Free = registry.Amount{
		Instances: cmp.Or(quota.Instances, unlimited) - r.Held.Instances,
		Services:  cmp.Or(quota.Services, unlimited) - r.Held.Services,
		Bytes:     cmp.Or(quota.Bytes, unlimited) - r.Held.Bytes,
	}
	if budget.Bytes != 0 {
		r.Free.Bytes = min(r.Free.Bytes, budget.percent(neededPercent)-summary.Bytes)
		r.Reserved = max(r.Free.Bytes+summary.Bytes-budget.percent(mirrorPercent), 0)
	}
	r.Limit = fmt.Sprintf("%d%% of the state budget (--state-budget)", mirrorPercent)
	if limited {
		r.Limit = "the quota of the namespace, or " + r.Limit
	}
	return r
}

// MirrorExcess is how many bytes all mirrors together should free for local clients, and how many of them even if local consumers depend on those.
func (g *Gate) MirrorExcess() (wanted, required int64) {
	used, budget := g.state.Summary().Bytes, g.budget.Load()
	if budget.Bytes == 0 || used <= budget.percent(giveWayPercent) {
		return 0, 0
	}
	return used - budget.percent(mirrorPercent), used - budget.percent(neededPercent)
}
