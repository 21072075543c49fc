package configservice

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct{ notifications, unconfirmed prometheus.Counter }

func newMetrics(reg prometheus.Registerer, s *Service) metrics {
	with := promauto.With(reg)
	with.NewGaugeFunc(prometheus.GaugeOpts{Name: "rollcall_configs", Help: "Configurations that have a formal content."}, func() float64 {
		if v := s.replica.Configs(); v != nil {
			return float64(v.Len())
		}
		return 0
	})
	with.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rollcall_config_listeners", Help: "Configurations that clients of this node listen to, once for each client.",
	}, func() float64 {
		s.mu.Lock()
		defer s.mu.Unlock()
		return float64(s.watches)
	})
	return metrics{
		notifications: with.NewCounter(prometheus.CounterOpts{
			Name: "rollcall_config_notifications_total", Help: "Changes of configurations that waiting listeners were notified of.",
		}),
		unconfirmed: with.NewCounter(prometheus.CounterOpts{
			Name: "rollcall_config_unconfirmed_total", Help: "Times this node could not confirm with a majority that a configuration is absent or has changed.",
		}),
	}
}
