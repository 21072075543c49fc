package publish

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics are the series of sessions, all named rollcall_grpc_….
type metrics struct {
	commands, retries, unchanged, late, closed prometheus.Counter
}

func newMetrics(reg prometheus.Registerer, m *Manager) *metrics {
	f := promauto.With(reg)
	gauge := func(name, help string, read func() float64) {
		f.NewGaugeFunc(prometheus.GaugeOpts{Name: "rollcall_grpc_" + name, Help: help}, read)
	}
	counter := func(name, help string) prometheus.Counter {
		return f.NewCounter(prometheus.CounterOpts{Name: "rollcall_grpc_" + name, Help: help})
	}
	gauge("sessions", "Connections of this node that publish.", func() float64 { return float64(m.Publishing()) })
	gauge("sessions_ended", "Sessions whose connection has ended and which the registry may still have.", func() float64 {
		m.mu.Lock()
		defer m.mu.Unlock()
		return float64(len(m.gone))
	})
	gauge("sessions_closing", "Sessions that wait for the command that closes them. If it stays above 0, no leader accepts the closes.", func() float64 { return float64(m.closer.depth()) })
	gauge("publishes_held", "Calls that wait for their commit.", func() float64 { return float64(m.held.Load()) })
	return &metrics{
		commands:  counter("publish_commands_total", "Commands that publish or withdraw, tries included. A batch counts once for each service."),
		retries:   counter("publish_retries_total", "Such commands that failed for a while and are tried again."),
		unchanged: counter("publish_unchanged_total", "Calls that asked for what the registry has already."),
		late:      counter("publish_late_total", "Calls that got their response before their commit."),
		closed:    counter("sessions_closed_total", "Sessions closed because their connection ended."),
	}
}
