package httpapi

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// maxScrapes bounds those that run at once.
const maxScrapes = 4

// serveScrape shows the metrics as the caller may see them.
func (s *Server) serveScrape(r *request.Context) {
	select {
	case s.metrics.scrapes <- struct{}{}:
		defer func() { <-s.metrics.scrapes }()
	default:
		http.Error(r.Gin.Writer, fmt.Sprintf("Limit of concurrent requests reached (%d), try again later.", maxScrapes), http.StatusServiceUnavailable)
		return
	}
	mayRead := func(k registry.ServiceKey) bool {
		return s.opts.Auth.Authorize(r.Caller, auth.Read, auth.Service(k)) == nil
	}
	visible := prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := s.metrics.all.Gather()
		for _, f := range families {
			if r.Rights != nil && (f.GetName() == "rollcall_service_problems" || f.GetName() == "rollcall_fsm_borrowed_services") {
				f.Metric = hideServices(f.Metric, mayRead)
			}
		}
		return families, err
	})
	promhttp.HandlerFor(visible, promhttp.HandlerOpts{}).ServeHTTP(r.Gin.Writer, r.Gin.Request)
}

// hideServices adds up the series of services that the caller may not read, by their kind if they have one. So an account learns no
// name from the metrics, and the alerts of a Prometheus without permissions still fire.
func hideServices(series []*dto.Metric, mayRead func(registry.ServiceKey) bool) (shown []*dto.Metric) {
	hidden := map[string]float64{}
	for _, m := range series {
		labels := map[string]string{}
		for _, l := range m.Label {
			labels[l.GetName()] = l.GetValue()
		}
		// Only who may read a whole namespace sees the series for its unnamed services.
		key := registry.NewServiceKey(labels["namespace"], cmp.Or(labels["group"], "*"), cmp.Or(labels["service"], "*"))
		if labels["namespace"] != "" && mayRead(key) {
			shown = append(shown, m)
		} else {
			hidden[labels["kind"]] += m.Gauge.GetValue()
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(hidden)) {
		sum := &dto.Metric{Gauge: &dto.Gauge{Value: new(hidden[kind])}}
		if kind != "" {
			sum.Label = []*dto.LabelPair{{Name: new("kind"), Value: &kind}}
		}
		shown = append(shown, sum)
	}
	return shown
}
