package httpapi

import (
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

// probeRoutes are the probes and the metrics.
func (s *Server) probeRoutes() []request.Route {
	return []request.Route{
		request.Get("/metrics", request.Figures, s.showMetrics),
		request.Get("/livez", request.Probe, s.live),
		request.Get("/readyz", request.Probe, s.readyz),
		request.Get(request.ConsolePrefix+"/health/liveness", request.Probe, s.liveness),
		request.Get(request.ConsolePrefix+"/health/readiness", request.Probe, s.readiness),
	}
}

// showMetrics is GET /metrics, in the text form of Prometheus.
func (s *Server) showMetrics(r *request.Context) error {
	const gathering = 1 << 20 // the memory of all metrics, as families and as text
	// One scrape at a time is not counted, since metrics matter most when the memory is used up.
	if s.scrape.TryLock() {
		defer s.scrape.Unlock()
	} else if err := r.Reserve(gathering); err != nil {
		return err
	}
	s.serveScrape(r)
	return nil
}

// live is 200 as long as the process answers at all.
func (s *Server) live(r *request.Context) error { return r.OK() }

// readyz is 200 while this node has caught up with the cluster, else 503 with the reason.
func (s *Server) readyz(r *request.Context) error {
	if err := s.opts.Cluster.Ready(); err != nil {
		return r.Text(http.StatusServiceUnavailable, err.Error())
	}
	return r.OK()
}

// liveness and readiness are Nacos' own probes.
func (s *Server) liveness(r *request.Context) error { return r.Text(http.StatusOK, "OK") }

func (s *Server) readiness(r *request.Context) error {
	if s.opts.Cluster.Ready() != nil {
		return r.Text(http.StatusInternalServerError, "Naming is not in readiness")
	}
	return r.Text(http.StatusOK, "OK")
}
