package reach

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
)

// overdue is for how long a consumer must have lacked a change to be counted.
const overdue = time.Minute

var (
	behindDesc = prometheus.NewDesc("rollcall_consumers_behind",
		"Subscriptions and watches on this node that have lacked a change of their service for over a minute.", []string{"protocol"}, nil)
	bytesDesc = prometheus.NewDesc("rollcall_consumers_remembered_bytes",
		"Memory of the pollers and disconnected consumers that this node remembers.", nil, nil)
)

// Describe implements prometheus.Collector.
func (r *Reach) Describe(to chan<- *prometheus.Desc) {
	to <- behindDesc
	to <- bytesDesc
}

// Collect implements prometheus.Collector. It leaves out pollers, since another node may have served them.
func (r *Reach) Collect(to chan<- prometheus.Metric) {
	q := question{Query: consumers.Query{LackingSince: time.Now().Add(-overdue).UnixNano()}}
	q.AllNamespaces = true
	behind := map[consumers.Protocol]float64{consumers.GRPC: 0, consumers.Watch: 0}
	for _, c := range r.local(q).Consumers {
		if !c.Holds.Has(consumers.ListOf(r.opts.State.Service(c.Service))) {
			behind[c.Protocol]++
		}
	}
	for protocol, n := range behind {
		to <- prometheus.MustNewConstMetric(behindDesc, prometheus.GaugeValue, n, string(protocol))
	}
	to <- prometheus.MustNewConstMetric(bytesDesc, prometheus.GaugeValue, float64(r.opts.Memory.Bytes()))
}
