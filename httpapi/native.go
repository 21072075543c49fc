package httpapi

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/internal/batch"
	"github.com/rollcall-io/rollcall/httpapi/internal/nativeai"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// errCrossOrigin refuses a change that a page of another site makes a browser send. Where no login
// is needed, nothing else would keep such a page from changing the registry.
var errCrossOrigin = &request.Error{Status: http.StatusForbidden,
	Text: "changes from a page of another origin are refused; a reverse proxy must pass the Host header on " +
		"with its port (nginx: proxy_set_header Host $http_host)"}

// nativeRoutes are the routes of /api/v1, watch apart.
func (s *Server) nativeRoutes() []request.Route {
	env := &rest.Env{Auth: s.opts.Auth, Authenticate: s.auth.login, Writer: s.opts.Writer, Tags: s.opts.Reader,
		Audit: s.opts.Audit, AuditLogin: s.auth.recordOutsideLogin}
	endpoints := slices.Concat(s.opts.Native, s.configEndpoints(), nativeai.Endpoints(s.ai.BindAI))
	endpoints = append(endpoints, batch.Endpoint(sync.OnceValue(s.batchEngine)))
	return append(rest.Routes(env, endpoints), request.Get(apiv1.Prefix+"/status", request.Figures, s.status).In(request.DialectNative))
}

// batchEngine serves the writes of a batch, which the metrics do not count as requests. The schema of a batch limits its routes.
func (s *Server) batchEngine() http.Handler {
	e := gin.New()
	for _, rt := range s.routes {
		if rt.Dialect == request.DialectNative && rt.Access == request.UserWrite {
			e.Handle(rt.Method, rt.Path, s.adaptCounted(rt, nil))
		}
	}
	e.NoRoute(s.adaptCounted(request.Route{Access: request.Probe, Handler: s.noNativeRoute, Dialect: request.DialectNative}, nil))
	return e
}

// status is GET /api/v1/status: this node as it sees itself and the others. It is
// answered in every state of the node, always with 200: whether all is well is for the
// caller to judge.
func (s *Server) status(r *request.Context) error {
	status := view.Status(s.opts.Status())
	status.Questions = s.opts.Questions()
	if r.Rights != nil && s.opts.Auth.Authorize(r.Caller, auth.Read, auth.Namespace(auth.Any)) != nil {
		status.Leases.Groups = nil // they name services and addresses
	}
	return rest.Write(r, http.StatusOK, status)
}

// noNativeRoute is 405 for a known path and 404 for any other.
func (s *Server) noNativeRoute(r *request.Context) error {
	path := strings.TrimSuffix(r.Gin.Request.URL.Path, "/")
	var methods []string
	for _, rt := range s.routes {
		if rt.Path == path {
			methods = append(methods, rt.Method)
		}
	}
	if methods == nil {
		return rest.Errorf(apiv1.CodeNotFound, "no such route; %s/openapi.json lists them", apiv1.Prefix)
	}
	allow := strings.Join(methods, ", ")
	r.Gin.Header("Allow", allow)
	return rest.Errorf(apiv1.CodeMethodNotAllowed, "%s takes %s", path, allow)
}

func (s *Server) failNative(r *request.Context, err error) {
	if !rest.Fail(r, err) {
		s.log.Error("request failed", "method", r.Gin.Request.Method, "path", r.Gin.Request.URL.Path, "err", err)
	}
}

// audited tells the audit log who sends the requests of a route. Beats and plain reads skip that.
func (s *Server) audited(rt request.Route) func(*request.Context) error {
	if rt.Audit == request.AuditNothing || !rt.Access.Writes && rt.Access.Right != request.RightAdmin {
		return rt.Handler
	}
	path := s.root.Served(rt.Path)
	return func(r *request.Context) error {
		who := audit.Request{Origin: r.Origin, Method: rt.Method, Path: path, Reason: r.Optional("reason", ""), Policy: rt.Audit, Memory: r}
		r.Base = audit.WithRequest(r.Base, who)
		if r.Origin.Agent != apiv1.BridgeAgent { // it gives one for each instance of a fleet
			r.Reason = who.Reason
		}
		return rt.Handler(r)
	}
}
