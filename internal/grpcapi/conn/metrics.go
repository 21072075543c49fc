package conn

import (
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// metrics are the series of connections and pushes, all named rollcall_grpc_….
type metrics struct {
	open                           *prometheus.GaugeVec
	ended                          *prometheus.CounterVec
	pushes, acks, unacked, retries prometheus.Counter
	plainBytes, gzipBytes          prometheus.Counter
	commitToSent, sentToAcked      prometheus.Histogram
	totals                         totals
	notices                        noticeTally
}

// tally counts what becomes of the messages of a delivery. That of lists is metrics itself.
type tally interface {
	pushed(since, now time.Time)
	acked(sent, now time.Time)
	missed()
	repeated()
}

// noticeTally keeps notices out of the figures of lists.
type noticeTally struct{ sent, acks, unacked prometheus.Counter }

func (t *noticeTally) pushed(_, _ time.Time) { t.sent.Inc() }
func (t *noticeTally) acked(_, _ time.Time)  { t.acks.Inc() }
func (t *noticeTally) missed()               { t.unacked.Inc() }
func (*noticeTally) repeated()               {} // each follows a miss

// totals are the counters that a node's status shows.
type totals struct {
	pushes, acks, ackMicros atomic.Uint64

	mu    sync.Mutex
	ended map[string]uint64
}

func (t *totals) status() report.GRPCStatus {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := report.GRPCStatus{Acked: t.acks.Load(), Pushes: t.pushes.Load(), Ended: maps.Clone(t.ended)}
	s.AckMean = time.Duration(t.ackMicros.Load()/max(s.Acked, 1)) * time.Microsecond
	return s
}

// delayBuckets reach from an idle node to a retry.
var delayBuckets = []float64{.001, .002, .005, .01, .02, .05, .1, .2, .3, .5, .75, 1, 2, 5, 10, 20}

func newMetrics(reg prometheus.Registerer, t *Table) *metrics {
	f := promauto.With(reg)
	f.NewGaugeFunc(prometheus.GaugeOpts{Name: "rollcall_grpc_subscriptions", Help: "Lists that connections of this node are told of."},
		func() float64 { return float64(t.subscriptions.Load()) })
	pushes := f.NewCounterVec(prometheus.CounterOpts{
		Name: "rollcall_grpc_pushes_total",
		Help: "Lists pushed over gRPC by outcome: sent; acked; unacked when no or a bad acknowledgement came in time. If unacked grows, pushes or their acknowledgements get lost.",
	}, []string{"outcome"})
	f.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rollcall_grpc_pushes_waiting", Help: "Lists that wait for their turn in the push budget.",
	}, func() float64 { return float64(t.budget.Waiting()) })
	f.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rollcall_grpc_connections_postponed", Help: "Connections whose pushes of new instances wait because this node is busy.",
	}, func() float64 { return float64(max(t.briefly.len(), t.postponed.len())) })
	bytes := f.NewCounterVec(prometheus.CounterOpts{
		Name: "rollcall_grpc_pushed_bytes_total", Help: "Bytes of the lists pushed over gRPC, as sent, by encoding: identity or gzip.",
	}, []string{"encoding"})
	notices := f.NewCounterVec(prometheus.CounterOpts{
		Name: "rollcall_grpc_config_pushes_total",
		Help: "Changes of configurations pushed over gRPC by outcome: sent; acked; unacked when no or a bad acknowledgement came in time. If unacked grows, pushes or their acknowledgements get lost.",
	}, []string{"outcome"})
	return &metrics{
		notices:    noticeTally{notices.WithLabelValues("sent"), notices.WithLabelValues("acked"), notices.WithLabelValues("unacked")},
		plainBytes: bytes.WithLabelValues("identity"), gzipBytes: bytes.WithLabelValues("gzip"),
		totals: totals{ended: make(map[string]uint64)},
		open: f.NewGaugeVec(prometheus.GaugeOpts{Name: "rollcall_grpc_connections", Help: "Connections of clients, by module and kind of client."},
			[]string{"module", "client"}),
		ended: f.NewCounterVec(prometheus.CounterOpts{Name: "rollcall_grpc_connections_ended_total", Help: "Connections that ended, by reason. If silent or blocked grows, clients vanish or do not read."},
			[]string{"reason"}),
		pushes: pushes.WithLabelValues("sent"), acks: pushes.WithLabelValues("acked"), unacked: pushes.WithLabelValues("unacked"),
		retries: f.NewCounter(prometheus.CounterOpts{Name: "rollcall_grpc_push_retries_total", Help: "Lists sent again because they were not acknowledged."}),
		commitToSent: f.NewHistogram(prometheus.HistogramOpts{
			Name: "rollcall_grpc_commit_to_sent_seconds", Buckets: delayBuckets,
			Help: "Time from applying the oldest change in a push on this node to handing it to the network.",
		}),
		sentToAcked: f.NewHistogram(prometheus.HistogramOpts{
			Name: "rollcall_grpc_sent_to_acked_seconds", Buckets: delayBuckets,
			Help: "Time from sending a push to its acknowledgement.",
		}),
	}
}

func (m *metrics) opened(i Info) { m.open.WithLabelValues(i.moduleLabel(), i.Kind()).Inc() }
func (m *metrics) closed(i Info) { m.open.WithLabelValues(i.moduleLabel(), i.Kind()).Dec() }

func (m *metrics) pushed(since, now time.Time) {
	m.pushes.Inc()
	m.totals.pushes.Add(1)
	if !since.IsZero() {
		m.commitToSent.Observe(now.Sub(since).Seconds())
	}
}

func (m *metrics) missed()   { m.unacked.Inc() }
func (m *metrics) repeated() { m.retries.Inc() }

func (m *metrics) countBytes(r rendered) {
	counter := m.plainBytes
	if r.deflated != nil {
		counter = m.gzipBytes
	}
	counter.Add(float64(r.size()))
}

func (m *metrics) acked(sent, now time.Time) {
	m.acks.Inc()
	m.totals.acks.Add(1)
	if !sent.IsZero() && sent.Before(now) {
		m.totals.ackMicros.Add(uint64(now.Sub(sent).Microseconds()))
		m.sentToAcked.Observe(now.Sub(sent).Seconds())
	}
}

func (m *metrics) removed(why Reason) {
	m.ended.WithLabelValues(string(why)).Inc()
	m.totals.mu.Lock()
	defer m.totals.mu.Unlock()
	m.totals.ended[string(why)]++
}
