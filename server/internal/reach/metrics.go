package reach

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// overdue is for how long a consumer must have lacked a change to be counted.
const overdue = time.Minute

var (
	behindDesc = prometheus.NewDesc("rollcall_consumers_behind",
		"Subscriptions and watches on this node that have lacked a change of their service for over a minute. If it stays above 0, `rollcall subscribers -A --state behind` says which and why.", []string{"protocol"}, nil)
	problemsDesc = prometheus.NewDesc("rollcall_problems",
		"Problems of services in the whole cluster, as rollcall problems lists them. The leader counts them every 5 s while it is scraped; other nodes report 0.", []string{"kind"}, nil)
	serviceProblemsDesc = prometheus.NewDesc("rollcall_service_problems",
		"The problems of rollcall_problems by service, only while they last. Beyond 50 services of one kind in a namespace, or 1,000 of one kind in all, and for no_failover, group and service are empty.",
		[]string{"kind", "namespace", "group", "service"}, nil)
	bytesDesc = prometheus.NewDesc("rollcall_consumers_remembered_bytes",
		"Memory of the pollers, and the disconnected and vanished consumers, that this node remembers.", nil, nil)
)

// Describe implements prometheus.Collector.
func (r *Reach) Describe(to chan<- *prometheus.Desc) {
	to <- behindDesc
	to <- problemsDesc
	to <- serviceProblemsDesc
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
	counts := map[string]int{}
	for s, n := range r.gauge.read() {
		counts[s.Kind] += n
		to <- prometheus.MustNewConstMetric(serviceProblemsDesc, prometheus.GaugeValue, float64(n), s.Kind, s.Namespace, s.Group, s.Service)
	}
	for _, kind := range apiv1.ProblemKinds() {
		to <- prometheus.MustNewConstMetric(problemsDesc, prometheus.GaugeValue, float64(counts[kind]), kind)
	}
	to <- prometheus.MustNewConstMetric(bytesDesc, prometheus.GaugeValue, float64(r.opts.Memory.Bytes()))
}

// countEvery is how often the leader counts problems, for so long after a scrape.
const countEvery, countFor = 5 * time.Second, 10 * time.Minute

// problemGauge is the last count, since a scrape must not wait for other members.
type problemGauge struct {
	mu      sync.Mutex
	scraped time.Time
	counts  map[problems.Series]int
}

func (g *problemGauge) read() map[problems.Series]int {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.scraped = time.Now()
	return g.counts
}

// CountProblems keeps the metric current until ctx ends, and returns its error.
func (r *Reach) CountProblems(ctx context.Context) error {
	for g := &r.gauge; clock.Sleep(ctx, countEvery); {
		g.mu.Lock()
		wanted, previous := time.Since(g.scraped) < countFor, g.counts
		g.mu.Unlock()
		counts := map[problems.Series]int{}
		if wanted && r.opts.Leads() {
			found, _ := r.Problems(ctx, topology.NewView(r.opts.State, nil), false)
			counts = problems.Count(found.List(), previous)
		}
		g.mu.Lock()
		g.counts = counts
		g.mu.Unlock()
	}
	return ctx.Err()
}
