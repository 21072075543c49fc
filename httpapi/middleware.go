package httpapi

import (
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/observe/tracing"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// adapt makes a route's handler one of gin's: it runs it and writes the error that it
// returns. All requests pass here.
func (s *Server) adapt(rt request.Route) gin.HandlerFunc {
	return s.adaptCounted(rt, s.metrics.route(rt))
}

// adaptCounted is adapt with the metrics to count in, which may be nil.
func (s *Server) adaptCounted(rt request.Route, m *routeMetrics) gin.HandlerFunc {
	if s.opts.GuardNacosAdmin && strings.HasPrefix(rt.Path, request.V3Prefix+"admin/") {
		rt.Access.Guarded = true
	}
	run := s.run
	if isConfigPath(rt.Path) {
		run = s.runConfig
	} else if isAIPath(rt.Path) {
		run = s.runAI
	}
	if s.opts.Audit != nil {
		rt.Handler = s.audited(rt)
	}
	return func(c *gin.Context) {
		r := s.pool.Get().(*request.Context)
		r.Begin(c, rt.Dialect == request.DialectV2)
		r.V3, r.Native = rt.Dialect == request.DialectV3, rt.Dialect == request.DialectNative
		defer s.finish(r, m)
		if s.oneUse != nil {
			s.oneUse.advise(r)
		}
		if err := run(r, rt); err != nil && !failAuth(r, err) {
			s.fail(r, err)
		}
	}
}

// admit is what every request passes before its handler. read reads its parameters.
func (s *Server) admit(r *request.Context, rt request.Route, read func(*request.Context) error) error {
	if rt.Access.State != request.NeedNothing {
		if err := s.readyFor(r, rt); err != nil {
			return err
		}
	}
	if s.origins.Check(r.Gin.Request) != nil {
		return errCrossOrigin
	}
	r.Anonymous = s.auth.allowance(r)
	refused, err := s.readAndAuthorize(r, rt, read)
	if refused != nil {
		// A node that has not caught up may not know the account yet: the caller should ask another.
		if err := s.readyFor(r, rt); err != nil {
			return err
		}
		s.noteDenied(r, rt, refused)
		s.auth.noteRefusal(r, rt, refused)
		return refused
	}
	if err != nil {
		return err
	}
	if r.Rights == nil && !r.Native && rt.Access.Right != request.RightNone {
		s.auth.rehearse(r, rt)
	}
	if rt.Access.State == request.NeedConsistent {
		s.opts.AwaitCurrent(r.Context())
		return s.reads.consistent(r)
	}
	return nil
}

func (s *Server) run(r *request.Context, rt request.Route) error {
	if err := s.admit(r, rt, (*request.Context).ReadParams); err != nil {
		return err
	}
	if rt.Access.State != request.NeedNothing { // probes and unknown routes parse nothing
		if err := r.HoldParsed(); err != nil {
			return err
		}
	}
	if r.V3 && !request.AcceptsJSON(r) {
		return notAcceptable(r)
	}
	if r.V2 {
		if err := v2.CheckParams(r); err != nil {
			return err
		}
	}
	return rt.Handler(r)
}

// finish is deferred around each request: it answers a panic with 500, counts, logs and
// gives the request back to its pool.
func (s *Server) finish(r *request.Context, m *routeMetrics) {
	if p := recover(); p != nil {
		if p == http.ErrAbortHandler {
			r.Release()
			panic(p)
		}
		s.metrics.panics.Inc()
		s.log.Error("request panicked", "method", r.Gin.Request.Method, "path", r.Gin.Request.URL.Path,
			"panic", p, "stack", string(debug.Stack()))
		if !r.Gin.Writer.Written() {
			s.fail(r, &request.Error{Status: http.StatusInternalServerError, Text: internalText})
		}
	}
	took := time.Since(r.Start)
	if m != nil {
		m.observe(r.Gin.Writer.Status(), took)
	}
	if n := s.opts.AccessLogEvery; n > 0 && s.log.IsDebug() && s.requests.Add(1)%n == 0 {
		s.log.Debug("request", "method", r.Gin.Request.Method, "path", r.Gin.Request.URL.Path,
			"status", r.Gin.Writer.Status(), "took", took, "peer", r.Gin.Request.RemoteAddr)
	}
	r.Release()
	s.pool.Put(r)
}

// ready is nil while this node serves; else it is what clients are told.
func (s *Server) ready() error {
	if !s.opts.Condition().Serves() {
		return registry.ErrNotReady
	}
	return nil
}

// readyFor is ready, except for a read that asks a replaced node for its old data.
func (s *Server) readyFor(r *request.Context, rt request.Route) error {
	err := s.ready()
	if err != nil && r.Native && rt.Access.State == request.NeedConsistent &&
		r.Gin.GetHeader(apiv1.SalvageHeader) == "true" && s.opts.Salvageable() {
		r.Gin.Header(apiv1.SalvageHeader, "true")
		return nil
	}
	return err
}

// traced gives each request to a known route a span.
func traced(t *tracing.Tracer) gin.HandlerFunc {
	return func(c *gin.Context) {
		if c.FullPath() == "" {
			return
		}
		r, end := t.Request(c.Request, c.FullPath())
		defer func() { end(c.Writer.Status()) }()
		c.Request = r
		c.Next()
	}
}
