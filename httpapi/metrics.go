package httpapi

import (
	"errors"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	panics   prometheus.Counter
	lists    encode.Metrics
	refusals *prometheus.CounterVec
	all      prometheus.Gatherer
	// scrapes has an element for each one under way.
	scrapes chan struct{}
}

// latencyBuckets reach from an answer out of memory to the deadline of a write.
var latencyBuckets = []float64{.0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5}

// newMetrics registers the metrics.
func newMetrics(reg *prometheus.Registry) (*metrics, error) {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rollcall_http_requests_total", Help: "Requests by route and status code."},
			[]string{"method", "route", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "rollcall_http_request_seconds", Help: "Time from reading a request's header to its response, by route.",
			Buckets: latencyBuckets}, []string{"method", "route"}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "rollcall_http_panics_total", Help: "Requests whose handler panicked."}),
		lists: encode.Metrics{
			Hits: prometheus.NewCounter(prometheus.CounterOpts{
				Name: "rollcall_http_list_cache_hits_total", Help: "Instance lists served from the response cache."}),
			Misses: prometheus.NewCounter(prometheus.CounterOpts{
				Name: "rollcall_http_list_cache_misses_total", Help: "Instance lists that were rendered."}),
			Bytes: prometheus.NewGauge(prometheus.GaugeOpts{
				Name: "rollcall_http_list_cache_bytes", Help: "Bytes of rendered instance lists in the cache."}),
		},
	}
	m.refusals = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "rollcall_http_auth_refusals_total", Help: "Requests refused for want of a permission, by reason. If it jumps, a client has an old password or somebody is guessing."}, []string{"reason"})
	m.all, m.scrapes = reg, make(chan struct{}, maxScrapes)
	for _, c := range []prometheus.Collector{m.refusals, m.requests, m.seconds, m.panics, m.lists.Hits, m.lists.Misses, m.lists.Bytes} {
		if err := reg.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// refused counts a refusal of authorize or of a login.
func (m *metrics) refused(err error) {
	reason := "other"
	switch {
	case errors.As(err, new(*auth.SlowedError)):
		reason = "slowed"
	case errors.Is(err, auth.ErrUnknownUser):
		reason = "unknown user"
	case errors.Is(err, auth.ErrTokenInvalid):
		reason = "token invalid"
	case errors.Is(err, auth.ErrTokenExpired):
		reason = "token expired"
	case errors.Is(err, auth.ErrSignatureInvalid):
		reason = "signature invalid"
	case errors.Is(err, auth.ErrSignatureExpired):
		reason = "signature expired"
	case errors.As(err, new(*outside.Unavailable)):
		reason = "source unavailable"
	case errors.Is(err, auth.ErrDenied), errors.As(err, new(*outside.Refusal)):
		reason = "denied"
	case errors.Is(err, registry.ErrOverloaded):
		reason = "no turn"
	}
	m.refusals.WithLabelValues(reason).Inc()
}

// routeMetrics are the metrics of one route, looked up once. A route has none before its
// first request: there are many routes, and most clients use a handful.
type routeMetrics struct {
	all     *prometheus.CounterVec
	seconds func() prometheus.Observer
	// ok is the counter of the status 200.
	ok func() prometheus.Counter
}

func (m *metrics) route(rt request.Route) *routeMetrics {
	method := rt.Method
	if method == "" {
		method = "any" // a client may send any word as its verb: no label of its own
	}
	labels := prometheus.Labels{"method": method, "route": rt.Path}
	all := m.requests.MustCurryWith(labels)
	return &routeMetrics{
		all:     all,
		seconds: sync.OnceValue(func() prometheus.Observer { return m.seconds.With(labels) }),
		ok:      sync.OnceValue(func() prometheus.Counter { return all.WithLabelValues("200") }),
	}
}

func (rm *routeMetrics) observe(code int, took time.Duration) {
	rm.seconds().Observe(took.Seconds())
	rm.counter(code).Inc()
}

func (rm *routeMetrics) counter(code int) prometheus.Counter {
	if code == http.StatusOK {
		return rm.ok()
	}
	return rm.all.WithLabelValues(strconv.Itoa(code))
}
