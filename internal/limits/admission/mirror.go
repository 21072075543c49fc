package admission

import (
	"cmp"
	"fmt"
	"math"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/registry"
)

// Mirrors grow only while the state is below mirrorPercent of the budget, and shrink to that again when it passes giveWayPercent.
// Both lie below the reserve, where local clients begin to be refused.
const mirrorPercent, giveWayPercent = 70, 75

// MirrorRoom is what a mirror holds, what it may still gain, and the name of what limits it.
func (g *Gate) MirrorRoom(namespace string) (held, room registry.Amount, limit string) {
	const unlimited = math.MaxInt64 / 2
	g.state.Inspect(func(v usage.View) { held = v.Ledger().Namespace(namespace) })
	summary, budget := g.state.Summary(), g.budget.Load()
	quota, limited := summary.Quotas.Of(namespace)
	room = registry.Amount{
		Instances: cmp.Or(quota.Instances, unlimited) - held.Instances,
		Services:  cmp.Or(quota.Services, unlimited) - held.Services,
		Bytes:     cmp.Or(quota.Bytes, unlimited) - held.Bytes,
	}
	if budget.Bytes != 0 {
		room.Bytes = min(room.Bytes, budget.percent(mirrorPercent)-summary.Bytes)
	}
	limit = fmt.Sprintf("%d%% of the state budget (--state-budget)", mirrorPercent)
	if limited {
		limit = "the quota of the namespace, or " + limit
	}
	return held, room, limit
}

// MirrorExcess is how many bytes all mirrors together must free for local clients.
func (g *Gate) MirrorExcess() int64 {
	used, budget := g.state.Summary().Bytes, g.budget.Load()
	if budget.Bytes == 0 || used <= budget.percent(giveWayPercent) {
		return 0
	}
	return used - budget.percent(mirrorPercent)
}
