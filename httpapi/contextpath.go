package httpapi

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

// nacosRoute matches what follows the context path in the requests of SDKs and tools.
var nacosRoute = regexp.MustCompile(`/v[123]/(ns|cs|auth|core|console|client|admin)/|/serverlist$`)

// FastPaths is the function of that name under the server's context path.
func (s *Server) FastPaths() []string {
	paths := FastPaths()
	for i, path := range paths {
		paths[i] = s.root.Served(path)
	}
	return paths
}

// ContextPath is where Nacos' routes are served, such as "/nacos", or "/" for the root.
func (s *Server) ContextPath() string { return s.root.String() }

// rerouted serves a request for a Nacos route whose path has surplus slashes around the context path.
// It is false, and has done nothing, for any other request.
func (s *Server) rerouted(c *gin.Context) bool {
	tidy := s.root.Tidy(c.Request.URL.Path)
	if tidy == c.Request.URL.Path || !s.paths[s.root.Declared(strings.TrimSuffix(tidy, "/"))] {
		return false
	}
	req := c.Request.Clone(c.Request.Context())
	req.URL.Path, req.URL.RawPath = tidy, ""
	c.Status(http.StatusOK) // gin has prepared a 404
	s.engine.ServeHTTP(c.Writer, req)
	return true
}

// wrongContextPath returns advice for a client that asks for a Nacos route under another context path,
// and logs it once for each client. It is "" for any other request.
func (s *Server) wrongContextPath(r *request.Context) string {
	path := r.Gin.Request.URL.Path
	at := nacosRoute.FindStringIndex(path)
	if at == nil || strings.Trim(path[:at[0]], "/") == strings.Trim(string(s.root), "/") {
		return ""
	}
	if s.once.First("context path of "+r.PeerHost(), r.Start) {
		s.log.Warn("a client uses another context path; change its contextPath or this node's --context-path",
			"peer", r.PeerHost(), "path", request.Shorten(path), "context_path", s.root.String())
	}
	return "the context path of this server is " + s.root.String()
}
