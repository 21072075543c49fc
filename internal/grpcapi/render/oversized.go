package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// maxReported bounds the services that are named, and with that the metric's series.
	maxReported = 100
	// logEvery is the least time between two log lines about one service.
	logEvery = time.Minute
)

// Oversized is a list that a client was not sent. Size and Limit are bytes of a whole message.
type Oversized struct {
	Service     registry.ServiceKey
	Size, Limit int
}

// Error names the service and both sizes.
func (o Oversized) Error() string {
	return fmt.Sprintf("the instance list of %s is too large for gRPC: about %d bytes, the limit is %d",
		o.Service.Grouped, o.Size, o.Limit)
}

// Oversized returns the services whose list was refused and still does not fit, ordered by key.
func (c *Cache) Oversized() []Oversized { return c.refused.current() }

// refusals reports oversized lists in the log and as metrics.
type refusals struct {
	cache *Cache
	state State // nil for a cache that only counts
	log   hclog.Logger
	total prometheus.Counter
	sizes *prometheus.Desc

	mu       sync.Mutex
	services map[registry.ServiceKey]refusal
}

// refusal is the view of a service that was refused at the lowest limit.
type refusal struct {
	view   message.View
	limit  int
	logged time.Time
}

func newRefusals(c *Cache, o Options) *refusals {
	r := &refusals{
		cache: c, state: o.State, log: o.Logger, services: make(map[registry.ServiceKey]refusal),
		total: promauto.With(o.Metrics).NewCounter(prometheus.CounterOpts{
			Name: "rollcall_grpc_oversized_lists_total", Help: "Pushes and responses that were not sent because the list is too large.",
		}),
		sizes: prometheus.NewDesc("rollcall_grpc_oversized_list_bytes",
			"Size of each list that a client was refused and that still does not fit; at most 100 services.",
			[]string{"namespace", "group", "service"}, nil),
	}
	if o.Metrics != nil {
		o.Metrics.MustRegister(r)
	}
	return r
}

func (r *refusals) add(o Oversized, v message.View) {
	r.total.Inc()
	if r.state != nil && r.note(o, v, time.Now()) {
		r.log.Warn("an instance list is too large for gRPC clients: subscribers keep their last list, and queries fail",
			"namespace", o.Service.Namespace, "service", o.Service.Grouped, "bytes", o.Size, "limit", o.Limit)
	}
}

// note records a refusal and reports whether to log it.
func (r *refusals) note(o Oversized, v message.View, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	last, known := r.services[o.Service]
	if !known && !r.makeRoom(now) {
		return false
	}
	if !known || o.Limit <= last.limit {
		last.view, last.limit = message.View{Clusters: strings.Clone(v.Clusters), HealthyOnly: v.HealthyOnly}, o.Limit
	}
	due := now.Sub(last.logged) >= logEvery
	if due {
		last.logged = now
	}
	r.services[o.Service] = last
	return due
}

// makeRoom forgets, if it must, a service that was not logged lately. It needs mu.
func (r *refusals) makeRoom(now time.Time) bool {
	for key, last := range r.services {
		if len(r.services) < maxReported {
			break
		}
		if now.Sub(last.logged) >= logEvery {
			delete(r.services, key)
		}
	}
	return len(r.services) < maxReported
}

// current measures the refused lists again, and forgets those that fit.
func (r *refusals) current() (all []Oversized) {
	r.mu.Lock()
	services := maps.Clone(r.services)
	r.mu.Unlock()
	for _, key := range slices.SortedFunc(maps.Keys(services), registry.ServiceKey.Compare) {
		last, size := services[key], 0
		if s := r.state.Service(key).Served(); s != nil {
			l, _ := r.cache.get(s, last.view, true, new(room))
			size = l.size + envelope(key)
		}
		if size > last.limit {
			all = append(all, Oversized{key, size, last.limit})
		} else {
			r.forget(key, last)
		}
	}
	return all
}

// forget drops a refusal, unless there was another since or it still keeps the log quiet.
func (r *refusals) forget(key registry.ServiceKey, last refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.services[key] == last && time.Since(last.logged) >= logEvery {
		delete(r.services, key)
	}
}

// Describe implements prometheus.Collector.
func (r *refusals) Describe(descs chan<- *prometheus.Desc) { descs <- r.sizes }

// Collect implements prometheus.Collector.
func (r *refusals) Collect(metrics chan<- prometheus.Metric) {
	for _, o := range r.current() {
		// A name that is not UTF-8 cannot be a label; the log and doctor still show it.
		m, err := prometheus.NewConstMetric(r.sizes, prometheus.GaugeValue, float64(o.Size),
			o.Service.Namespace, o.Service.Group(), o.Service.Name())
		if err == nil {
			metrics <- m
		}
	}
}
