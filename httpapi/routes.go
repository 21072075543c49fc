package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/httpapi/clients"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/aiapi"
	"github.com/rollcall-io/rollcall/httpapi/internal/configapi"
	"github.com/rollcall-io/rollcall/httpapi/internal/loader"
	"github.com/rollcall-io/rollcall/httpapi/internal/promsd"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/internal/serverlist"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/httpapi/v1/accounts"
	"github.com/rollcall-io/rollcall/httpapi/v1/console"
	"github.com/rollcall-io/rollcall/httpapi/v1/naming"
	"github.com/rollcall-io/rollcall/httpapi/v1/operator"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	v3 "github.com/rollcall-io/rollcall/httpapi/v3"
	"github.com/rollcall-io/rollcall/httpapi/watch"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// allRoutes are all routes there are.
func (s *Server) allRoutes() []request.Route {
	return slices.Concat(s.v1Routes(), s.v2Routes(), s.configs.Routes(), aiapi.Routes(s.ai), s.loaderRoutes(), s.watches().Routes(), s.probeRoutes(), s.nativeRoutes(),
		promsd.Routes(s.opts.Reader), serverlist.Routes(s.opts.Cluster, s.opts.Condition))
}

// FastPaths are the paths that an SDK calls while it runs. Their handlers keep the rules of
// fastpath.New. The rare ones are here because they share a connection with the frequent ones.
func FastPaths() []string {
	paths := []string{request.AuthPrefix + "/login", request.AuthPrefix + "/users/login",
		request.V3Prefix + "client/ns/instance", request.V3Prefix + "client/ns/instance/list"}
	paths = append(paths, configapi.FastPaths()...)
	for _, path := range []string{"/instance", "/instance/beat", "/instance/list", "/service/list", "/operator/metrics"} {
		paths = append(paths, request.NamingPrefix+path, request.V2NamingPrefix+path)
	}
	return paths
}

// v1Routes are the routes of Nacos 1.
func (s *Server) v1Routes() []request.Route {
	o := s.opts
	instances := &naming.Instances{Reader: o.Reader, Writer: o.Writer, Beater: o.Beater, Pusher: o.Pusher,
		Timeouts: s.timeouts, Lists: s.lists, Readers: s.readers()}
	services := &naming.Services{Reader: o.Reader, Writer: o.Writer, Pusher: o.Pusher, Lists: s.lists,
		CatchUp: s.reads.catchUp, ReadTimeout: o.ReadTimeout}
	clusters := &naming.Clusters{Reader: o.Reader, Writer: o.Writer, CatchUp: s.reads.catchUp}
	catalog := &console.Catalog{Reader: o.Reader, LastBeats: o.LastBeats, ProbeTimes: o.ProbeTimes, ReadTimeout: o.ReadTimeout}
	operators := &operator.Operator{Reader: o.Reader, Writer: o.Writer, Cluster: o.Cluster, Pusher: o.Pusher, CPU: s.cpu.Used, Logger: s.log,
		CountClients: s.directory().Count}
	core := &operator.Core{Cluster: o.Cluster, Logger: s.log}
	namespaces := &console.Namespaces{Reader: o.Reader, ConfigCount: s.configs.Count, Writer: o.Writer}
	users := &accounts.Accounts{Reader: o.Reader, Writer: o.Writer, Auth: o.Auth, Authenticate: s.auth.login,
		StrictPasswordChange: o.StrictPasswordChange}
	routes := slices.Concat(instances.Routes(), services.Routes(), clusters.Routes(), catalog.Routes(),
		operators.Routes(), core.Routes(), namespaces.Routes(), users.Routes())
	if o.V1Compat2 {
		routes = append(routes, core.Nacos2Routes()...)
	}
	return routes
}

// v2Routes are the routes of the open API of Nacos 2, and those of Nacos 3 that build on them.
func (s *Server) v2Routes() []request.Route {
	o := s.opts
	instances := &v2.Instances{Reader: o.Reader, Writer: o.Writer, Beater: o.Beater, Pusher: o.Pusher, Timeouts: s.timeouts, Readers: s.readers()}
	services := &v2.Services{Reader: o.Reader, Writer: o.Writer, CatchUp: s.reads.catchUp}
	directory := s.directory()
	clients := &v2.Clients{Directory: directory}
	consoles := &v2.Console{Reader: o.Reader, ConfigCount: s.configs.Count, Writer: o.Writer, Cluster: o.Cluster, Logger: s.log}
	operators := &v2.Operator{Reader: o.Reader, Writer: o.Writer, Clients: directory, CPU: s.cpu.Used}
	return slices.Concat(
		request.DialectV2.Routes(instances.Routes(), services.Routes(), clients.Routes(), consoles.Routes(), operators.Routes()),
		request.DialectV3.Routes(
			(&v3.Instances{V2: instances, CatchUp: s.reads.catchUp}).Routes(),
			(&v3.Services{V2: services, ReadTimeout: o.ReadTimeout}).Routes(),
			(&v3.Clients{V2: clients}).Routes(),
			(&v3.Namespaces{V2: consoles}).Routes(),
			(&v3.Node{Console: consoles, Operator: operators}).Routes()))
}

// loaderRoutes count and move gRPC connections.
func (s *Server) loaderRoutes() []request.Route {
	o := s.opts
	return (&loader.Loader{Balancer: o.Balancer, Cluster: o.Cluster, Connections: o.Connections, Audit: o.Audit}).Routes()
}

func (s *Server) readers() *readers.Readers {
	return &readers.Readers{Memory: s.opts.Consumers, CutOff: s.opts.CutOff}
}

func (s *Server) directory() clients.Directory {
	return clients.Directory{Reader: s.opts.Reader, Pusher: s.opts.Pusher, Connections: s.opts.Connections}
}

// watches answer the routes of watches.
func (s *Server) watches() *watch.Watches {
	return &watch.Watches{Watcher: s.opts.Watcher, State: s.opts.Reader, ReadTimeout: s.opts.ReadTimeout, Heartbeat: s.opts.Heartbeat,
		Authorize: s.auth.recheck, Consumers: s.opts.Consumers, NameCluster: s.reads.nameCluster}
}

// newEngine builds the router.
func (s *Server) newEngine() *gin.Engine {
	e := gin.New()
	s.paths = make(map[string]bool)
	e.RedirectTrailingSlash = false
	e.RedirectFixedPath = false
	e.HandleMethodNotAllowed = false
	e.ForwardedByClientIP = false
	if err := e.SetTrustedProxies(nil); err != nil { // never fails for nil
		s.log.Error("trusted proxies", "err", err)
	}
	if s.opts.Tracer != nil {
		e.Use(traced(s.opts.Tracer))
	}
	for _, rt := range s.routes {
		h := s.adapt(rt)
		s.paths[rt.Path] = strings.HasPrefix(rt.Path, "/nacos/")
		s.handle(e, rt, h)
		if rt.Method == http.MethodGet { // net/http leaves out the body
			rt.Method = http.MethodHead
			h := s.adapt(rt)
			s.handle(e, rt, h)
		}
	}
	e.NoRoute(s.unrouted())
	return e
}

// unrouted handles requests that match no route. Only their path can tell their dialect.
func (s *Server) unrouted() gin.HandlerFunc {
	nacos := s.adapt(request.Route{Path: "other", Access: request.Probe, Handler: s.noRoute})
	native := s.adapt(request.Route{Path: "other", Access: request.Probe, Handler: s.noNativeRoute, Dialect: request.DialectNative})
	return func(c *gin.Context) {
		if path := c.Request.URL.Path; strings.HasPrefix(path, apiv1.Prefix+"/") && !contextpath.IsConfigRoute(path) {
			native(c)
		} else if !s.rerouted(c) {
			nacos(c)
		}
	}
}

// handle adds a route under the context path, with and without a slash at its end, since some clients
// send one and none may be redirected. Nacos 3 knows its paths without the slash only.
func (s *Server) handle(e *gin.Engine, rt request.Route, h gin.HandlerFunc) {
	if s.root != "" && strings.HasPrefix(rt.Path, request.V3Prefix+"console/health/") { // Nacos' console has no context path
		e.Handle(rt.Method, contextpath.Path("").Served(rt.Path), h)
	}
	rt.Path = s.root.Served(rt.Path)
	if prefix, found := strings.CutSuffix(rt.Path, "/:key"); found { // see form.PathKey
		e.Handle(rt.Method, prefix+"/*key", h)
		return
	}
	e.Handle(rt.Method, rt.Path, h)
	if rt.Dialect != request.DialectV3 {
		e.Handle(rt.Method, rt.Path+"/", h)
	}
}

// noteDenied records a client that has asked for the list of a service which exists, and may not read it.
func (s *Server) noteDenied(r *request.Context, rt request.Route, refusal error) {
	if rt.Access.Right != request.RightService || !strings.HasSuffix(rt.Path, "/instance/list") || strings.Contains(rt.Path, "/admin/") || !auth.Refused(refusal) {
		return
	}
	key := form.Service(r)
	if s.opts.Reader.Service(key) == nil {
		return
	}
	clusters, names := r.Optional("clusterName", ""), form.PushNamesV2
	if strings.HasPrefix(rt.Path, request.NamingPrefix) {
		clusters, names = r.Optional("clusters", ""), form.PushNamesV1
	}
	reader := readers.Poller(r, key, clusters)
	if sub, wanted, _ := form.Subscriber(r, key, clusters, names); wanted && rt.Dialect != request.DialectV3 {
		reader = consumers.Subscribed(sub)
	}
	s.opts.Consumers.Deny(reader)
}
