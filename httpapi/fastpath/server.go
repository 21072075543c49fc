// Package fastpath serves the requests that a fleet sends all day without net/http's cost per
// request: its goroutine, its contexts and some twenty allocations (see httpapi/DESIGN.md).
//
// It calls the handler of an http.Server, so routing, accounts and metrics are the same on both
// paths. It accepts only short, plain HTTP/1.1 requests for a fixed set of paths, and it never
// rejects one. At the first request that it does not accept, it hands the connection to net/http
// for good, with every unread byte. TLS connections go there at once.
//
// A Server has one goroutine that accepts, one for each connection, and one for each slow request.
// Close waits for all of them.
package fastpath

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Server is an http.Server with a fast path in front. Its methods are safe for concurrent use.
type Server struct {
	http      *http.Server
	paths     map[string]bool
	handovers prometheus.Counter

	// draining ends when no further request may begin, closed when running ones must end too.
	draining, closed context.Context
	drain, close     context.CancelFunc

	open sync.Map // its keys are the connections of the fast path

	mu    sync.Mutex // orders the first use of group before a wait for it
	group sync.WaitGroup
}

// New puts a fast path for the given URL paths in front of server, which needs a Handler,
// a BaseContext, an ErrorLog and all four timeouts. metrics may be nil.
//
// Handlers of these paths must not keep the request or its header after they return. They must set
// Content-Type, and Content-Length for a long body. They cannot flush, hijack, or answer with
// a status that has no body. Their context ends with the connection, not with the request.
func New(server *http.Server, paths []string, metrics prometheus.Registerer) *Server {
	s := &Server{http: server, paths: make(map[string]bool, len(paths))}
	for _, path := range paths {
		s.paths[path] = true
	}
	s.handovers = promauto.With(metrics).NewCounter(prometheus.CounterOpts{
		Name: "rollcall_http_fast_path_handovers_total",
		Help: "Client connections that left the fast path for the general HTTP server.",
	})
	s.closed, s.close = context.WithCancel(context.Background())
	s.draining, s.drain = context.WithCancel(s.closed)
	return s
}

// Serve blocks while it serves l, and returns what http.Server.Serve returns. Call it once.
func (s *Server) Serve(l net.Listener) error {
	if len(s.paths) == 0 {
		return s.http.Serve(l)
	}
	general := &handover{Listener: l, accepted: make(chan accepted), done: s.draining.Done()}
	s.mu.Lock()
	if s.draining.Err() == nil {
		s.group.Go(func() { s.accept(l, general) })
	}
	s.mu.Unlock()
	return s.http.Serve(general)
}

func (s *Server) accept(l net.Listener, general *handover) {
	base := s.http.BaseContext(l)
	for s.draining.Err() == nil {
		raw, err := l.Accept()
		if err != nil {
			general.offer(nil, err) // net/http decides whether to go on, and sets the pace
			continue
		}
		s.group.Go(func() {
			if _, secure := raw.(*tls.Conn); !secure {
				raw = s.serve(base, raw)
			}
			if raw != nil {
				s.handovers.Inc()
				general.offer(raw, nil)
			}
		})
	}
}

// Shutdown closes the listener and idle connections, and waits for running requests. When ctx ends
// first, it aborts those of the fast path and returns the error of ctx.
func (s *Server) Shutdown(ctx context.Context) error {
	s.beginDrain()
	inTime := context.AfterFunc(ctx, s.close)
	err := s.http.Shutdown(ctx)
	s.group.Wait()
	if !inTime() && !errors.Is(err, ctx.Err()) {
		return errors.Join(err, ctx.Err())
	}
	return err
}

// Close closes the listener and all connections. It cancels the requests of the fast path and waits
// for their handlers.
func (s *Server) Close() error {
	s.beginDrain()
	s.close()
	defer s.group.Wait()
	return s.http.Close()
}

// CloseIdle closes the connections of the fast path that wait for a request.
func (s *Server) CloseIdle() {
	for c := range s.open.Range {
		c.(*conn).closeIfIdle()
	}
}

func (s *Server) beginDrain() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drain()
	s.CloseIdle()
}
