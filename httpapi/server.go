package httpapi

import (
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/gin-gonic/gin"
	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/aiapi"
	"github.com/rollcall-io/rollcall/httpapi/internal/configapi"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/oncelog"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// PushList is the list of a service as a push carries it, in shared bytes.
func (s *Server) PushList(service *registry.Service, clusters string, grouped bool) []byte {
	view := encode.View{Clusters: clusters, Grouped: grouped, CacheMillis: s.opts.Reader.Switches().DefaultPushCacheMillis,
		V1Compat2: s.opts.V1Compat2}
	// What is not published, as the stand-in for a service that is gone, is not kept.
	if s.opts.Reader.Service(service.Key).Served() != service || !view.Cacheable(service) {
		return encode.AppendList(nil, service, view, encode.Checksum(service))
	}
	return s.lists.Rendered(service, view).Bytes
}

// Server answers HTTP requests. Make one with New; its methods are safe for concurrent
// use. It owns no goroutine and no socket: HTTPServer makes the thing that listens.
type Server struct {
	opts    Options
	log     hclog.Logger
	engine  *gin.Engine
	metrics *metrics
	lists   *encode.Cache
	once    oncelog.Log
	cpu     node.CPU
	env     *request.Env
	pool    sync.Pool
	origins http.CrossOriginProtection

	timeouts *form.Warnings
	reads    *consistency
	auth     *authorizer
	configs  *configapi.API
	ai       aiapi.Callers
	oneUse   *oneUse // nil without HasPeers
	root     contextpath.Path
	routes   []request.Route
	paths    map[string]bool // of Nacos' routes, as declared; not changed after New

	scrape   sync.Mutex
	requests atomic.Uint64 // counted for the access log's sampling
}

// New builds the routes and registers the metrics. The error lists every option that
// is missing or out of range.
func New(opts Options) (*Server, error) {
	if err := opts.validate(); err != nil {
		return nil, fmt.Errorf("http api options: %w", err)
	}
	root, err := contextpath.Parse(opts.ContextPath)
	if err != nil {
		return nil, fmt.Errorf("http api options: ContextPath %q: %w", opts.ContextPath, err)
	}
	m, err := newMetrics(opts.Metrics)
	if err != nil {
		return nil, fmt.Errorf("http api metrics: %w", err)
	}
	s := &Server{opts: opts, root: root, log: opts.Logger, metrics: m, lists: encode.NewCache(opts.listCacheLimit, m.lists),
		reads: &consistency{reader: opts.Reader, readIndex: opts.Cluster.ReadIndex, timeout: opts.ReadTimeout}}
	s.timeouts = form.NewWarnings(s.log, &s.once)
	if opts.HasPeers != nil {
		s.oneUse = newOneUse(opts.HasPeers)
	}
	s.auth = &authorizer{anonymous: opts.Anonymous, names: opts.Names, authority: opts.Auth, proxies: opts.Proxies, metrics: m, log: s.log,
		audit: opts.Audit, root: root, mistakes: opts.Mistakes}
	s.env = request.NewEnv(opts.Cluster, opts.Reader.Applied, opts.MaxBody, opts.Memory, s.auth)
	s.pool.New = func() any {
		r := request.New(s.env)
		r.V1Compat2, r.Catalog, r.CatchUp = opts.V1Compat2, opts.Reader, s.reads.catchUp
		return r
	}
	s.configs = s.newConfigAPI()
	s.ai = s.newAICallers()
	s.routes = s.allRoutes()
	s.engine = s.newEngine()
	return s, nil
}

// Handler is the whole face as a handler, for tests and embedding.
func (s *Server) Handler() http.Handler { return s.engine }

// HTTPServer is a server for Handler with all limits set. Requests live as long as base:
// when it is cancelled, what waits inside a request ends. The caller serves a listener
// with it and shuts it down.
func (s *Server) HTTPServer(base context.Context) *http.Server {
	server := &http.Server{
		Handler:           s.engine,
		MaxHeaderBytes:    s.opts.MaxHeader,
		ReadHeaderTimeout: s.opts.HeaderTimeout,
		ReadTimeout:       s.opts.RequestTimeout,
		WriteTimeout:      s.opts.AnswerTimeout,
		IdleTimeout:       s.opts.IdleTimeout,
		BaseContext:       func(net.Listener) context.Context { return base },
		ConnContext:       sockets.WithConn,
		ErrorLog:          s.errorLog(),
	}
	server.RegisterOnShutdown(s.configs.EndPolls)
	return server
}

// errorLog takes what net/http says of connections: clients' faults, so debug.
func (s *Server) errorLog() *log.Logger {
	return s.log.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug})
}
