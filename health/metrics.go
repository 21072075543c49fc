package health

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/health/forward"
	"github.com/rollcall-io/rollcall/health/probe"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// metrics are the package's series, all named rollcall_health_….
type metrics struct {
	beatKnown, beatRegistered, beatUnknown, beatRefused prometheus.Counter

	forward forward.Metrics

	takeovers, compensation prometheus.Counter
	flipsDown, flipsUp      prometheus.Counter
	evictions, skipped      prometheus.Counter
	dropped, unknown        prometheus.Counter
	storms, heldTotal       prometheus.Counter
	groups                  *prometheus.GaugeVec
	scan                    prometheus.Histogram
	probes                  *probe.Metrics
}

const subsystem = "rollcall_health_"

// newMetrics makes the series; a nil reg keeps them unregistered.
func newMetrics(reg prometheus.Registerer, m *Monitor) *metrics {
	auto := promauto.With(reg)
	counter := func(name, help string) prometheus.Counter {
		return auto.NewCounter(prometheus.CounterOpts{Name: subsystem + name, Help: help})
	}
	vec := func(name, help, label string) *prometheus.CounterVec {
		return auto.NewCounterVec(prometheus.CounterOpts{Name: subsystem + name, Help: help}, []string{label})
	}
	histogram := func(name, help string, buckets []float64) prometheus.Histogram {
		return auto.NewHistogram(prometheus.HistogramOpts{Name: subsystem + name, Help: help, Buckets: buckets})
	}
	beats := vec("beats_total", "Heartbeats by outcome: known, registered, unknown, refused.", "outcome")
	flips := vec("flips_total", "Instances whose health this leader changed.", "to")
	newGauges(auto, m)
	return &metrics{
		beatKnown: beats.WithLabelValues("known"), beatRegistered: beats.WithLabelValues("registered"),
		beatUnknown: beats.WithLabelValues("unknown"), beatRefused: beats.WithLabelValues("refused"),
		forward: forward.Metrics{
			Batches:  counter("batches_total", "Batches of heartbeats to which the leader responded."),
			Failed:   counter("batches_failed_total", "Batches of heartbeats without a response."),
			Buffered: counter("beats_kept_total", "Heartbeats kept for the next leader."),
			Beats:    histogram("batch_beats", "Heartbeats in a batch that got a response.", prometheus.ExponentialBuckets(1, 4, 8)),
		},
		takeovers: counter("takeovers_total", "Times that this node took over the leases."),
		compensation: counter("pause_compensation_seconds_total",
			"Time taken out of all leases because a scan came late. If it grows, the process is being paused, as by a CPU limit."),
		flipsDown: flips.WithLabelValues("unhealthy"), flipsUp: flips.WithLabelValues("healthy"),
		evictions: counter("evictions_total", "Instances that this leader evicted."),
		skipped:   counter("skipped_total", "Health changes and evictions that were skipped because the state had changed meanwhile."),
		dropped: counter("put_off_total",
			"Rounds of flips, evictions or recoveries put off: leadership not proven, or log refused."),
		unknown:   counter("outcome_unknown_total", "Proposals whose outcome was unknown at first."),
		storms:    counter("storms_total", "Times that mass-eviction protection became active."),
		heldTotal: counter("storm_held_total", "Evictions that mass-eviction protection delayed."),
		groups: auto.NewGaugeVec(prometheus.GaugeOpts{
			Name: subsystem + "storm_group_leases", Help: "Leases of the largest groups that fell silent together while mass-eviction protection is active, on the leader.",
		}, []string{"by", "name"}),
		// A million leases take a few milliseconds.
		scan:   histogram("scan_seconds", "Duration of a scan.", prometheus.ExponentialBuckets(1e-5, 4, 8)),
		probes: probe.NewMetrics(reg),
	}
}

// setGroups shows these groups of a storm and no others.
func (m *metrics) setGroups(groups []report.StormGroup) {
	m.groups.Reset()
	for _, g := range groups {
		m.groups.WithLabelValues(g.By, g.Name).Set(float64(g.Leases))
	}
}

// newGauges shows what Status tells.
func newGauges(auto promauto.Factory, m *Monitor) {
	gauge := func(name, help string, of func(Status) int) {
		auto.NewGaugeFunc(prometheus.GaugeOpts{Name: subsystem + name, Help: help},
			func() float64 { return float64(of(m.Status())) })
	}
	gauge("leases", "Leases in force, on the leader.", func(s Status) int { return s.Leases })
	gauge("unhealthy", "Leases whose instance is unhealthy, on the leader.", func(s Status) int { return s.Unhealthy })
	gauge("silent", "Leases whose heartbeat is late, on the leader.", func(s Status) int { return s.Silent })
	gauge("storm_held", "Leases whose eviction is delayed by mass-eviction protection, on the leader.", func(s Status) int { return s.StormHeld })
	gauge("kept_beats", "Heartbeats that wait for a leader.", func(s Status) int { return s.BufferedBeats })
}
