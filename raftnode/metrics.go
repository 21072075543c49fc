package raftnode

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics are the numbers of one node that no part of it keeps.
type metrics struct {
	refused      *prometheus.CounterVec
	storeSeconds *prometheus.HistogramVec
	storeErrors  *prometheus.CounterVec
	leaderships  prometheus.Counter
}

func newMetrics(reg prometheus.Registerer) *metrics {
	f := promauto.With(reg)
	return &metrics{
		refused: f.NewCounterVec(prometheus.CounterOpts{
			Name: "rollcall_peer_refused_total", Help: "Connections to the peer port that were refused, by reason.",
		}, []string{"reason"}),
		storeSeconds: f.NewHistogramVec(prometheus.HistogramOpts{
			Name: "rollcall_store_seconds", Help: "Duration of calls of the log store, by operation.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 2.5, 13),
		}, []string{"op"}),
		storeErrors: f.NewCounterVec(prometheus.CounterOpts{
			Name: "rollcall_store_errors_total", Help: "Failed calls of the log store, by operation.",
		}, []string{"op"}),
		leaderships: f.NewCounter(prometheus.CounterOpts{
			Name: "rollcall_raft_leaderships_total", Help: "Terms in which this node took the lead.",
		}),
	}
}

// observeStore is store.Options.Observe.
func (m *metrics) observeStore(op string, took time.Duration, err error) {
	m.storeSeconds.WithLabelValues(op).Observe(took.Seconds())
	if err != nil {
		m.storeErrors.WithLabelValues(op).Inc()
	}
}

// observe registers what is read from the node when somebody looks.
func observe(n *Node, reg prometheus.Registerer) {
	if reg == nil {
		return
	}
	gauge := func(name, help string, value func() float64) {
		reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "rollcall_" + name, Help: help}, value))
	}
	status := func(value func(Status) uint64) func() float64 {
		return func() float64 { return float64(value(n.Status())) }
	}
	gauge("raft_term", "Present term.", status(func(s Status) uint64 { return s.Term }))
	gauge("raft_last_index", "Index of the newest log entry.", status(func(s Status) uint64 { return s.LastIndex }))
	gauge("raft_applied_index", "Index of the newest entry applied.", status(func(s Status) uint64 { return s.Applied }))
	gauge("raft_snapshot_index", "Index of the newest snapshot.", status(func(s Status) uint64 { return s.SnapshotIndex }))
	gauge("raft_leader", "1 while this node leads.", func() float64 { return truth(n.leadership.leads() != 0) })
	gauge("raft_leader_known", "1 while a leader is known.", func() float64 { return truth(n.observer.Load().ID != "") })
	gauge("lag_seconds", "How old the state of this node may be.", func() float64 { return n.Lag().Seconds() })
	gauge("clock_offset_seconds", "How far this node's clock is ahead of an agreeing majority, or without one, of the nearest voter.", func() float64 {
		return n.clock.Verdict().Ahead.Round(time.Second).Seconds()
	})
	gauge("disk_free_bytes", "Free space of the data directory.", status(func(s Status) uint64 { return s.FreeDisk }))
	gauge("proposer_queue", "Commands that wait to be packed.", func() float64 {
		return float64(n.proposer.Waiting())
	})
	gauge("forward_queue", "Commands that wait to be carried to the leader.", func() float64 {
		return float64(n.forwarder.Waiting())
	})
	gauge("holders", "Writes that wait for a leader.", func() float64 { return float64(n.observer.Waiting()) })
}

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
