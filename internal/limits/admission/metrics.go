package admission

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
)

// The names of the limits in metrics.
const (
	limitBudget      = "state_budget"
	limitInstances   = "quota_instances"
	limitServices    = "quota_services"
	limitBytes       = "quota_bytes"
	limitConfigBytes = "quota_config_bytes"
)

// newMetrics registers the metrics and returns the counter of refusals.
func newMetrics(state State, own Budget, reg prometheus.Registerer) *prometheus.CounterVec {
	f := promauto.With(reg)
	for i := range len(usage.Totals{}) {
		f.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "rollcall_state_bytes", Help: "Estimated memory of the replicated state, by domain.",
			ConstLabels: prometheus.Labels{"domain": usage.Domain(i).String()},
		}, func() (bytes float64) {
			state.Inspect(func(v usage.View) { bytes = float64(v.Ledger().Totals[i]) })
			return bytes
		})
	}
	f.NewGauge(prometheus.GaugeOpts{
		Name: "rollcall_state_budget_bytes", Help: "This node's state budget, 0 when it is off. The leader enforces the smallest of all members.",
	}).Set(float64(own.Bytes))
	f.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rollcall_quota_used_ratio", Help: "Used share of the fullest limit among all quotas of namespaces, 0 without quotas.",
	}, func() float64 {
		_, ratio := FullestQuota(state)
		return ratio
	})
	refusals := f.NewCounterVec(prometheus.CounterOpts{
		Name: "rollcall_state_refusals_total", Help: "Writes that this node refused as the leader, by the limit that they would exceed.",
	}, []string{"limit"})
	for _, limit := range []string{limitBudget, limitInstances, limitServices, limitBytes, limitConfigBytes} {
		refusals.WithLabelValues(limit)
	}
	return refusals
}

// FullestQuota is the namespace that is closest to one of its limits, and the used share of that limit.
// Spare history does not count, since it gives way.
func FullestQuota(state State) (namespace string, ratio float64) {
	state.Inspect(func(v usage.View) {
		for _, q := range state.Summary().Quotas {
			held, limit := v.Ledger().Namespace(q.Namespace), q.Limit
			used := max(share(held.Instances, limit.Instances), share(held.Services, limit.Services), share(held.Bytes, limit.Bytes),
				share(v.ConfigWeights().Weight(q.Namespace).Needed(), q.ConfigBytes))
			if used > ratio {
				namespace, ratio = q.Namespace, used
			}
		}
	})
	return namespace, ratio
}

func share(held, limit int64) float64 {
	if limit == 0 {
		return 0
	}
	return float64(held) / float64(limit)
}
