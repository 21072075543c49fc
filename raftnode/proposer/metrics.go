package proposer

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics are the numbers of a node's way into the log.
type Metrics struct {
	entryCommands, entryBytes, entrySeconds prometheus.Histogram
	inFlight                                prometheus.Gauge
	proposeFaults, forwards, forwarded      *prometheus.CounterVec
	resolved                                *prometheus.CounterVec
	unchanged, unknown                      prometheus.Counter
	forwardSeconds                          prometheus.Histogram
}

// NewMetrics makes the metrics and registers them with reg, if that is not nil.
func NewMetrics(reg prometheus.Registerer) *Metrics {
	// From a fast disk's half a millisecond to the deadline of a write.
	seconds := prometheus.ExponentialBuckets(0.0005, 2, 14)
	f := promauto.With(reg)
	counter := func(name, help string) prometheus.Counter {
		return f.NewCounter(prometheus.CounterOpts{Name: "rollcall_" + name, Help: help})
	}
	counters := func(name, help string, labels ...string) *prometheus.CounterVec {
		return f.NewCounterVec(prometheus.CounterOpts{Name: "rollcall_" + name, Help: help}, labels)
	}
	histogram := func(name, help string, buckets []float64) prometheus.Histogram {
		return f.NewHistogram(prometheus.HistogramOpts{Name: "rollcall_" + name, Help: help, Buckets: buckets})
	}
	return &Metrics{
		entryCommands:  histogram("proposer_entry_commands", "Commands in one log entry.", prometheus.ExponentialBuckets(1, 2, 9)),
		entryBytes:     histogram("proposer_entry_bytes", "Size of one log entry.", prometheus.ExponentialBuckets(128, 2, 12)),
		entrySeconds:   histogram("proposer_entry_seconds", "Time from sending an entry to Raft until it is applied.", seconds),
		inFlight:       f.NewGauge(prometheus.GaugeOpts{Name: "rollcall_proposer_in_flight", Help: "Log entries on their way."}),
		proposeFaults:  counters("proposer_faults_total", "Commands that got no result from the log, by fault.", "fault"),
		forwards:       counters("forward_calls_total", "Calls that carried commands to the leader, by outcome.", "outcome"),
		forwarded:      counters("forward_commands_total", "Commands carried to the leader, by outcome.", "outcome"),
		resolved:       counters("forward_resolved_total", "Registrations and deregistrations that the leader did not answer, and that were found applied or were repeated.", "outcome"),
		forwardSeconds: histogram("forward_seconds", "Time of one call that carried commands to the leader.", seconds),
		unchanged:      counter("reregistrations_unchanged_total", "Registrations acknowledged without a log entry because nothing would change."),
		unknown:        counter("unknown_outcomes_total", "Writes that ended with an unknown outcome. If it grows without leader changes, writes time out before they commit."),
	}
}
