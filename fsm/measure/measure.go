// Package measure counts and times what the state machine does. Nothing of it reaches the
// state: it is the one place of fsm that looks at a clock for it.
package measure

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Now is this node's clock, for durations and for the time that listeners are told. What
// Apply leaves in the state must not come from it.
func Now() time.Time { return time.Now() }

// Counts are commands by kind and outcome.
type Counts [command.KindEnd][outcomes]int

// Add counts one command.
func (c *Counts) Add(k command.Kind, r *command.Result) { c[k][outcomeOf(r)]++ }

// The outcomes of a command.
const (
	outcomeChanged = iota
	outcomeUnchanged
	outcomeRefused
	outcomes
)

var outcomeNames = [outcomes]string{"changed", "unchanged", "refused"}

func outcomeOf(r *command.Result) int {
	switch {
	case r.Err != nil:
		return outcomeRefused
	case r.Changed:
		return outcomeChanged
	}
	return outcomeUnchanged
}

// Metrics are the metrics of one state machine.
type Metrics struct {
	batchSize     prometheus.Histogram
	applySeconds  prometheus.Histogram
	entries       prometheus.Counter
	commands      [command.KindEnd][outcomes]prometheus.Counter
	DigestEqual   prometheus.Counter
	DigestDiffers prometheus.Counter
	DigestUnknown prometheus.Counter
	FeedDropped   prometheus.Counter
	FeedResyncs   prometheus.Counter
	FeedPanics    prometheus.Counter
	Snapshot      prometheus.Histogram
	Restore       prometheus.Histogram
}

// Gauge is a value that is read when it is asked for.
type Gauge struct {
	Name, Help string
	Read       func() float64
}

// New makes the metrics and registers them with reg, nowhere when that is nil.
func New(reg prometheus.Registerer, gauges []Gauge) *Metrics {
	var list collectors
	m := &Metrics{
		batchSize: list.histogram("apply_batch_entries", "Log entries in one applied batch.",
			prometheus.ExponentialBuckets(1, 2, 9)),
		applySeconds: list.histogram("apply_seconds", "Time to decode and apply one batch.",
			prometheus.ExponentialBuckets(0.00001, 4, 9)),
		entries: list.counter("entries_total", "Log entries applied, configuration entries included."),
		FeedDropped: list.counter("feed_dropped_total",
			"Tasks of the change feed given up for a resync because too many waited."),
		FeedResyncs: list.counter("feed_resyncs_total", "Resync tasks handed to listeners."),
		FeedPanics:  list.counter("feed_listener_panics_total", "Panics of listeners of the change feed."),
		Snapshot: list.histogram("snapshot_seconds", "Time to write one snapshot.",
			prometheus.ExponentialBuckets(0.001, 4, 9)),
		Restore: list.histogram("restore_seconds", "Time to read one snapshot.",
			prometheus.ExponentialBuckets(0.001, 4, 9)),
	}
	commands := list.vector("commands_total", "Commands applied, by kind and outcome. Each service of a publish_batch also counts as a session_publish.", "kind", "outcome")
	for k := command.KindRegister; k < command.KindEnd; k++ {
		if codec.KindName(k) == "" {
			continue // an unassigned number
		}
		if codec.KindName(k) == "" {
			continue // an unassigned number
		}
		for o, name := range outcomeNames {
			m.commands[k][o] = commands.WithLabelValues(codec.KindName(k), name)
		}
	}
	checks := list.vector("digest_checks_total",
		"Comparisons of this node's state with the leader's, by result.", "result")
	m.DigestEqual = checks.WithLabelValues("equal")
	m.DigestDiffers = checks.WithLabelValues("different")
	m.DigestUnknown = checks.WithLabelValues("unknown_index")
	for _, g := range gauges {
		list.gauge(g.Name, g.Help, g.Read)
	}
	if reg != nil {
		reg.MustRegister(list...)
	}
	return m
}

// collectors is the list of what is to be registered.
type collectors []prometheus.Collector

const (
	metricNamespace = "rollcall"
	metricSubsystem = "fsm"
)

func (c *collectors) counter(name, help string) prometheus.Counter {
	m := prometheus.NewCounter(prometheus.CounterOpts{
		Namespace: metricNamespace, Subsystem: metricSubsystem, Name: name, Help: help,
	})
	*c = append(*c, m)
	return m
}

func (c *collectors) vector(name, help string, labels ...string) *prometheus.CounterVec {
	m := prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: metricNamespace, Subsystem: metricSubsystem, Name: name, Help: help,
	}, labels)
	*c = append(*c, m)
	return m
}

func (c *collectors) histogram(name, help string, buckets []float64) prometheus.Histogram {
	m := prometheus.NewHistogram(prometheus.HistogramOpts{
		Namespace: metricNamespace, Subsystem: metricSubsystem, Name: name, Help: help, Buckets: buckets,
	})
	*c = append(*c, m)
	return m
}

func (c *collectors) gauge(name, help string, read func() float64) {
	*c = append(*c, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: metricNamespace, Subsystem: metricSubsystem, Name: name, Help: help,
	}, read))
}

// Applied records a batch that began at start, and empties counts.
func (m *Metrics) Applied(start time.Time, entries int, counts *Counts) {
	m.applySeconds.Observe(Now().Sub(start).Seconds())
	m.batchSize.Observe(float64(entries))
	m.entries.Add(float64(entries))
	for k := range counts {
		for o, n := range counts[k] {
			if n > 0 {
				m.commands[k][o].Add(float64(n))
				counts[k][o] = 0
			}
		}
	}
}
