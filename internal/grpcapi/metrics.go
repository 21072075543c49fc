package grpcapi

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
)

// metrics are the series of calls, all named rollcall_grpc_….
type metrics struct {
	calls  *prometheus.CounterVec
	panics prometheus.Counter
}

// outcomes are the label values of calls.
const (
	outcomeOK           = "ok"
	outcomeRefused      = "refused" // a typed failure
	outcomeDenied       = "denied"
	outcomeFailed       = "failed" // an ErrorResponse: the client tries again
	outcomeUnregistered = "unregistered"
	outcomeStarting     = "starting"
	outcomeUnknown      = "unknown_type"
)

func newMetrics(reg prometheus.Registerer, s *Server) *metrics {
	f := promauto.With(reg)
	f.NewGaugeFunc(prometheus.GaugeOpts{Name: "rollcall_grpc_sockets", Help: "TCP connections that are open on the gRPC port."},
		func() float64 { return listening(s, (*transport.Listener).Open) })
	f.NewCounterFunc(prometheus.CounterOpts{Name: "rollcall_grpc_sockets_refused_total", Help: "TCP connections closed at once because all connection slots were taken."},
		func() float64 { return listening(s, (*transport.Listener).Refused) })
	f.NewCounterFunc(prometheus.CounterOpts{
		Name: "rollcall_grpc_sockets_dropped_total", Help: "TCP connections closed for sending more than their HTTP/2 window allows.",
	}, func() float64 { return listening(s, (*transport.Listener).Dropped) })
	f.NewGaugeFunc(prometheus.GaugeOpts{Name: "rollcall_grpc_sockets_waiting", Help: "TCP connections that wait to be admitted."},
		func() float64 { return listening(s, (*transport.Listener).Waiting) })
	f.NewCounterFunc(prometheus.CounterOpts{
		Name: "rollcall_grpc_sockets_turned_away_total", Help: "TCP connections closed because they were not admitted in time.",
	}, func() float64 { return listening(s, (*transport.Listener).TurnedAway) })
	return &metrics{
		calls: f.NewCounterVec(prometheus.CounterOpts{
			Name: "rollcall_grpc_calls_total",
			Help: "Calls by type and outcome: ok; refused and denied for good; failed for now; unregistered (301); starting (300); unknown_type (302, 501). If failed grows, commits are slow or memory is short. If unregistered grows, a balancer spreads one client's calls.",
		}, []string{"type", "outcome"}),
		panics: f.NewCounter(prometheus.CounterOpts{Name: "rollcall_grpc_panics_total", Help: "Calls that met a fault of this program."}),
	}
}

// listening is a figure of the listener, 0 before there is one.
func listening[N int64 | uint64](s *Server, figure func(*transport.Listener) N) float64 {
	l := s.listener.Load()
	if l == nil {
		return 0
	}
	return float64(figure(l))
}

// count counts a call; kind is one of a bounded set.
func (m *metrics) count(kind, outcome string) { m.calls.WithLabelValues(kind, outcome).Inc() }
