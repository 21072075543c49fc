package fsm

import (
	"maps"

	"github.com/prometheus/client_golang/prometheus"
)

var borrowedDesc = prometheus.NewDesc("rollcall_fsm_borrowed_services",
	"Services whose consumers get the instances of a fallback, by their namespace and that of the source. Namespaces that the caller may not read have one series without labels.", []string{"namespace", "source"}, nil)

// borrowedGauge has a series for each source of each rule, so that a failover is a rise from 0.
type borrowedGauge struct{ r *Reader }

func (borrowedGauge) Describe(out chan<- *prometheus.Desc) { out <- borrowedDesc }

func (g borrowedGauge) Collect(out chan<- prometheus.Metric) {
	g.r.mu.RLock()
	rules, counts := g.r.state.Fallbacks, maps.Collect(g.r.state.Ledger().Loans())
	g.r.mu.RUnlock()
	for _, r := range rules.All() {
		for _, source := range r.Sources {
			counts[[2]string{r.Namespace, source.Namespace}] += 0
		}
	}
	for labels, n := range counts { // order-free: the registry sorts
		out <- prometheus.MustNewConstMetric(borrowedDesc, prometheus.GaugeValue, float64(n), labels[:]...)
	}
}
