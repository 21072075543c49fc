package session

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics are the package's series, all named rollcall_session_….
type metrics struct {
	age              *prometheus.GaugeVec
	lost, excepted   prometheus.Counter
	superseded       prometheus.Counter
	failed, unknown  prometheus.Counter
	fences, renewing prometheus.Counter
	// aged are the nodes that age shows; the scan loop's own.
	aged map[string]bool
}

const subsystem = "rollcall_session_"

// newMetrics makes the series; a nil reg keeps them unregistered.
func newMetrics(reg prometheus.Registerer, m *Manager) *metrics {
	auto := promauto.With(reg)
	counter := func(name, help string) prometheus.Counter {
		return auto.NewCounter(prometheus.CounterOpts{Name: subsystem + name, Help: help})
	}
	gauge := func(name, help string, of func() float64) {
		auto.NewGaugeFunc(prometheus.GaugeOpts{Name: subsystem + name, Help: help}, of)
	}
	closes := auto.NewCounterVec(prometheus.CounterOpts{
		Name: subsystem + "closes_total", Help: "Sessions that this leader closed, by reason: node_lost, excepted, superseded. If excepted grows, a node's own closes did not reach the log.",
	}, []string{"reason"})
	gauge("sessions", "Sessions in this node's state.", func() float64 { return float64(m.Status().Sessions) })
	gauge("fenced", "1 while this node sends its gRPC clients elsewhere.", func() float64 {
		if m.fenced.Load() {
			return 1
		}
		return 0
	})
	return &metrics{
		aged: make(map[string]bool),
		age: auto.NewGaugeVec(prometheus.GaugeOpts{
			Name: subsystem + "renew_age_seconds", Help: "Time since a node last renewed its sessions, on the leader. Above 3, that node cannot renew its gRPC sessions.",
		}, []string{"node"}),
		lost: closes.WithLabelValues("node_lost"), excepted: closes.WithLabelValues("excepted"),
		superseded: closes.WithLabelValues("superseded"),
		failed:     counter("renewals_failed_total", "Renewals that no leader took."),
		unknown:    counter("outcome_unknown_total", "Closes whose outcome was unknown at first."),
		renewing:   counter("renewal_seconds_total", "Time spent on renewals, the round trip to the leader included."),
		fences:     counter("fences_total", "Times that this node fenced itself."),
	}
}

// setAges shows the ages of these nodes and no others.
func (m *metrics) setAges(ages map[string]time.Duration) {
	for node, age := range ages {
		m.age.WithLabelValues(node).Set(age.Seconds())
		m.aged[node] = true
	}
	for node := range m.aged {
		if _, still := ages[node]; !still {
			m.age.DeleteLabelValues(node)
			delete(m.aged, node)
		}
	}
}
