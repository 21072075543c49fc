package server

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// allowance is what clients may make this node hold beside the state. The options are valid.
func (o Options) allowance() inflight.Allowance {
	requests, _ := memlimit.Detect().RequestMemory(o.RequestMemory)
	subscriptions, _ := memlimit.Detect().SubscriptionMemory(o.SubscriptionMemory)
	return inflight.New(requests, subscriptions)
}

// refusalLogEvery is how often a node logs that it has refused clients for memory.
const refusalLogEvery = 10 * time.Second

// logRefusals runs until ctx ends. It is the only trace of a refusal that outlasts a restart.
func logRefusals(ctx context.Context, a inflight.Allowance, log hclog.Logger) {
	ticker, logged := time.NewTicker(refusalLogEvery), map[string]int64{}
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		for _, s := range a.Stats() {
			if s.Refused > logged[s.Name] {
				log.Warn("clients are refused for lack of memory (--"+s.Name+"-memory)", "refused", s.Refused-logged[s.Name],
					"used_mib", s.Used>>20, "limit_mib", s.Limit>>20, "last_user", s.LastClient.User, "last_address", s.LastClient.Addr)
				logged[s.Name] = s.Refused
			}
		}
	}
}

func poolDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("rollcall_inflight_"+name, help, []string{"pool"}, nil)
}

var (
	poolLimit   = poolDesc("limit_bytes", "Memory that requests in flight, or subscriptions, may take.")
	poolUsed    = poolDesc("bytes", "Memory that requests in flight, or subscriptions, have reserved.")
	poolRefused = poolDesc("refused_total", "Reservations that were refused for lack of memory.")
)

// allowanceMetrics is the prometheus.Collector of an allowance.
type allowanceMetrics struct{ inflight.Allowance }

func (m allowanceMetrics) Describe(out chan<- *prometheus.Desc) { prometheus.DescribeByCollect(m, out) }

func (m allowanceMetrics) Collect(out chan<- prometheus.Metric) {
	for _, s := range m.Stats() {
		out <- prometheus.MustNewConstMetric(poolLimit, prometheus.GaugeValue, float64(s.Limit), s.Name)
		out <- prometheus.MustNewConstMetric(poolUsed, prometheus.GaugeValue, float64(s.Used), s.Name)
		out <- prometheus.MustNewConstMetric(poolRefused, prometheus.CounterValue, float64(s.Refused), s.Name)
	}
}

// describePools is what doctor is told of an allowance.
func describePools(a inflight.Allowance) (pools []apiv1.MemoryPool) {
	for _, s := range a.Stats() {
		p := apiv1.MemoryPool{Name: s.Name, LimitBytes: s.Limit, UsedBytes: s.Used, Refused: s.Refused}
		if s.Refused > 0 {
			p.LastRefusedAgo = apiv1.Millis(max(time.Since(s.LastRefused).Milliseconds(), 1))
			p.LastRefusedClient = apiv1.Origin{User: s.LastClient.User, Address: s.LastClient.Addr}
		}
		pools = append(pools, p)
	}
	return pools
}
