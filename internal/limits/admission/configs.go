package admission

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// limitsConfigs reports whether a write touches a namespace with a quota for configurations.
func limitsConfigs(quotas registry.Quotas, w config.Write) bool {
	return slices.ContainsFunc(w.Ops, func(op config.Op) bool { return quotas.Get(op.Key.Namespace).ConfigBytes != 0 })
}

// judgeConfigs refuses a write only for what it needs after all spare history has given way, and with
// purging the deleted keys too.
func (g *Gate) judgeConfigs(v usage.View, d *usage.Demand, p pending, purging bool) *refusal {
	summary, weights, needs := g.state.Summary(), v.ConfigWeights(), int64(0)
	purgeable := func(namespace string) int64 {
		if purging {
			return weights.Purgeable(namespace) - d.Revives[namespace]
		}
		return 0
	}
	for _, namespace := range slices.Sorted(maps.Keys(d.ConfigNeeds)) {
		adds, limit, held := d.ConfigNeeds[namespace], summary.Quotas.Get(namespace).ConfigBytes, weights.Weight(namespace)
		if needs += adds; limit != 0 && adds > 0 && held.Needed()-purgeable(namespace)+p.configs[namespace]+adds > limit {
			return &refusal{limitConfigBytes, fmt.Sprintf(
				"quota exceeded: namespace %q has a quota of %d bytes for configurations, holds %d in contents and %d in previous or deleted ones, and this request adds %d",
				namespace, limit, held.Contents+p.configs[namespace], held.History-held.Spare, adds), errQuota}
		}
	}
	needs -= d.Frees
	if needs <= 0 {
		return nil
	}
	needs -= max(weights.Weight("").Spare+purgeable("")-p.configs[""], 0)
	return g.budget.Load().judge(v, &usage.Demand{Other: needs}, p)
}

// judgeWrite lets deleted keys give way to a write that is refused otherwise. Under the hold they stay,
// since a listener keeps its copy of a key without history.
func (g *Gate) judgeWrite(v usage.View, d *usage.Demand, p pending) (refused *refusal, purges bool) {
	refused = g.judgeConfigs(v, d, p, false)
	if refused == nil || g.judgeConfigs(v, d, p, true) != nil {
		return refused, false
	}
	if g.state.Summary().Hold.On() {
		refused.reason += "; deleted configurations are not pruned while empty-cluster protection is on (rollcall configs hold)"
		return refused, false
	}
	return nil, true
}

// boundDeletion is the ticket of a write without a Put. It is never refused, but moves contents into the history.
func (g *Gate) boundDeletion(w config.Write) (ticket Ticket) {
	if slices.ContainsFunc(w.Ops, func(op config.Op) bool { return op.Action == config.Delete }) {
		g.state.Inspect(func(v usage.View) { ticket.bounded = g.boundAll(w, v, false) })
	}
	return ticket
}

// boundHistory returns w with the bound of the history's share.
func (g *Gate) boundHistory(w config.Write, s *usage.Summary) *config.Write {
	b := g.budget.Load()
	w.Bounds = nil
	if b.Bytes != 0 {
		w.Bounds = append(w.Bounds, g.marks.bound(config.Scope{OnlyHistory: true}, usage.HistoryShare(b.Bytes), s.Configs.History, b))
	}
	return &w
}

// boundAll returns w with the bounds of its quotas, of the history's share and of the reserve. The narrowest come
// first, since what they free counts for the others.
func (g *Gate) boundAll(w config.Write, v usage.View, purges bool) *config.Write {
	b, s := g.budget.Load(), g.state.Summary()
	bounded := g.boundHistory(w, s)
	var bounds []config.Bound
	seen := make(map[string]bool)
	for i := range w.Ops {
		namespace := w.Ops[i].Key.Namespace
		if limit := s.Quotas.Get(namespace).ConfigBytes; limit != 0 && !seen[namespace] {
			seen[namespace] = true
			bounds = append(bounds, g.marks.bound(config.Scope{Namespace: namespace}, limit, v.ConfigWeights().Weight(namespace).Total(), b))
		}
	}
	bounded.Bounds = append(bounds, bounded.Bounds...)
	if held := s.Configs.Total(); b.Bytes != 0 {
		bounded.Bounds = append(bounded.Bounds, g.marks.bound(config.Scope{}, b.Bytes-b.percent(reservePercent)-(s.Bytes-held), held, b))
	}
	for i := range bounded.Bounds {
		bounded.Bounds[i].Purges = purges && !bounded.Bounds[i].OnlyHistory
	}
	return bounded
}

// marks remembers how full the scopes were that are over their limits, as after an upgrade or with a
// lower budget. Versions go whole, so without it each small publish would cost a large version, and soon
// all that is over the limit. It is safe for concurrent use.
type marks struct {
	mu   sync.Mutex
	high map[config.Scope]int64
}

const (
	// These bound how far a mark may exceed what its scope holds now: by maxSlack, about the largest version, or
	// by 1/slackParts of the budget if that is less. Otherwise history would grow back into what an operator has
	// freed. For example, with a budget of 32 MiB, freeing a scope from 20 to 10 MiB lowers its mark to 11 MiB.
	maxSlack, slackParts = config.MaxContent * 9 / 8, 32
)

func (m *marks) bound(s config.Scope, limit, held int64, b *Budget) config.Bound {
	m.mu.Lock()
	defer m.mu.Unlock()
	if held <= limit {
		delete(m.high, s)
		return config.Bound{Scope: s, Bytes: limit}
	}
	if m.high == nil || len(m.high) > 2*registry.MaxQuotas { // those of removed quotas are never asked for
		m.high = make(map[config.Scope]int64)
	}
	s.Namespace = strings.Clone(s.Namespace)
	m.high[s] = min(max(m.high[s], held), held+min(maxSlack, cmp.Or(b.Bytes/slackParts, maxSlack)))
	return config.Bound{Scope: s, Bytes: m.high[s]}
}
