package grpcapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/fuzzy"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/backlog"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/busy"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configs"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/stamps"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/grpcapi/render"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

// Server is the gRPC port of one node. Make it with New, open it with Listen, run it with Run; all other methods
// are safe for concurrent use.
type Server struct {
	opts     Options
	metrics  *metrics
	load     *busy.Gauge
	conns    *conn.Table
	sessions *publish.Manager
	backlog  *backlog.Backlog
	lists    *render.Cache
	floor    *stamps.Floor
	watches  *fuzzy.Watches
	configs  *configs.Handler     // nil without Options.Configs
	ai       *airegistry.Registry // likewise
	grpc     *grpc.Server
	listener atomic.Pointer[transport.Listener] // nil before Listen

	replaced recent[registry.InstanceKey] // kept because their connection may have been replaced
	sentAway recent[uint64]               // the clients that were sent to a node with more subscription memory

	draining atomic.Bool
	fenced   atomic.Bool
	shedding atomic.Bool
	fenceCh  chan struct{} // holds one
}

// New checks the options and the linked grpc-go, and reads the TLS files. The errors join what is
// wrong with the options, name the version that does not fit, or say which file cannot be used.
func New(o Options) (*Server, error) {
	if err := o.validate(); err != nil {
		return nil, fmt.Errorf("gRPC options: %w", err)
	}
	if err := wire.Check(transport.NewServer(transport.ServerOptions{Hints: o.ProxyHints})); err != nil {
		return nil, err
	}
	if o.Memory == (inflight.Allowance{}) {
		o.Memory = inflight.New(defaultRequestMemory, defaultSubscriptionMemory)
	}
	var certs *tlsconf.Certificates
	if o.TLS.Cert != "" {
		var err error
		report := func(err error) { o.Logger.Error("TLS files of the gRPC port", "err", err) }
		if certs, err = tlsconf.Load(o.TLS, report, "h2"); err != nil {
			return nil, fmt.Errorf("TLS of the gRPC port: %w", err)
		}
	}
	// Rendering takes up to a third more than the list, and must fit into one client's request memory.
	maxList := min(int64(cmp.Or(o.MaxListBytes, DefaultMaxListBytes)), o.Memory.Requests.Largest()/4*3)
	lists := render.New(render.Options{
		Bytes: o.ListCacheBytes, MaxMessage: int(maxList),
		State: o.State, Logger: o.Logger, Metrics: o.Metrics,
	})
	s := &Server{opts: o, load: busy.New(new(busy.Runtime)), lists: lists, configs: newConfigs(o), ai: newAI(o), fenceCh: make(chan struct{}, 1)}
	s.assemble()
	s.backlog = backlog.New(s.conns)
	s.grpc = transport.NewServer(transport.ServerOptions{
		Certs: certs, Strict: o.Strict, Conns: s.conns, PingTimeout: o.PingTimeout, MaxMessage: s.maxMessage(),
		Hints: o.ProxyHints, Arrivals: s.backlog, RefusedPlain: s.refusedPlain,
	})
	wire.Register(s.grpc, port{s}, wire.Limits{Message: s.maxMessage(), Unzipped: transport.MaxUnzipped})
	return s, nil
}

// Listen opens the port; nobody is served before Run. After it the Server must be Run.
func (s *Server) Listen() error {
	l, err := s.opts.Listen("tcp", s.opts.Addr)
	if err != nil {
		return fmt.Errorf("listen for gRPC clients: %w (--grpc-addr chooses another address, off none)", err)
	}
	s.listener.Store(transport.Listen(l, s.opts.MaxConnections, s.opts.AcceptRate, &callDelay{state: s.opts.State, sessions: s.sessions}))
	return nil
}

// assemble builds the parts, which tell one another of connections that come and go.
func (s *Server) assemble() {
	o := s.opts
	p := o.Publish
	p.State, p.Writer, p.Node, p.Epoch = o.State, o.Writer, o.Node, o.Epoch
	p.Logger, p.Metrics, p.Memory = o.Logger, o.Metrics, o.Memory.Requests
	p.Closed = func(id string) {
		if c := s.conns.ByID(id); c != nil {
			c.CloseSoon(conn.SessionClosed) // a call may be about to be answered
		}
	}
	s.sessions = publish.New(p)
	f := o.Fuzzy
	f.State = o.State
	s.watches = fuzzy.New(f)
	s.floor = stamps.NewFloor(floorLog{&s.opts})
	c := o.Conn
	c.State, c.Pushes, c.Lists, c.Node, c.Epoch = o.State, o.Pushes, s.lists, o.Node, o.Epoch
	c.Logger, c.Metrics, c.Memory = o.Logger, o.Metrics, o.Memory
	if c.Load == nil {
		c.Load = s.load
	}
	c.Publishes = func(c *conn.Conn) bool { return s.sessions.Publishes(c.ID()) }
	c.Stays = s.decideEnd
	c.Opened = func(c *conn.Conn) {
		info, _ := c.Info()
		s.sessions.Open(c.ID(), info.ClientIP, info.App, info.Version)
		o.Mistakes.Hear(mistaken(c).Host, c.Opened())
		if !c.SDK().NeedsChangeStamps() {
			c.State().Arrival.Begin(s.floor)
		}
	}
	c.Ended = func(c *conn.Conn, why conn.Reason) {
		s.sessions.LogEnd(c.ID(), string(why))
		s.sessions.Close(c.ID(), c.State().InstancesStay.Load())
		s.watches.Leave(c)
		o.Mistakes.Hear(mistaken(c).Host, time.Now())
		o.Mistakes.Disconnected(mistaken(c), &c.State().Reads)
	}
	s.conns = conn.New(c)
	o.Mistakes.Attach(evidence{s})
	s.metrics = newMetrics(o.Metrics, s)
}

// Addr is the address of the port, with the real number; nil before Listen.
func (s *Server) Addr() net.Addr {
	if l := s.listener.Load(); l != nil {
		return l.Addr()
	}
	return nil
}

// Run serves until ctx ends, then closes all connections and waits for everything that it
// started. Its error is that of ctx, or of a port that broke. To let clients move away one
// after another, call Drain before.
func (s *Server) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		<-ctx.Done()
		// What is published stays: the clients come back elsewhere. GracefulStop would wait
		// for the streams, which never end.
		s.draining.Store(true)
		for _, c := range s.conns.All() {
			c.Close(conn.Drained)
		}
		s.grpc.Stop()
		return ctx.Err()
	})
	group.Go(func() error {
		if err := s.grpc.Serve(s.listener.Load()); err != nil && ctx.Err() == nil && !s.draining.Load() {
			return fmt.Errorf("serve gRPC clients on %s: %w", s.Addr(), err)
		}
		<-ctx.Done()
		return ctx.Err()
	})
	group.Go(func() error { return s.conns.Run(ctx) })
	group.Go(func() error { return s.watches.Run(ctx) })
	if s.configs != nil {
		group.Go(func() error { return s.configs.Run(ctx) })
	}
	group.Go(func() error { return s.floor.Run(ctx) })
	group.Go(func() error { return s.runFence(ctx) })
	group.Go(func() error { return s.sessions.Run(ctx) })
	return group.Wait()
}

// Drain stops taking connections and closes those that there are, some a second, so that
// their clients move to other nodes one after another. What they publish stays until the
// clients had time to publish it there. It returns when all are closed; when ctx ends it
// closes the rest at once.
func (s *Server) Drain(ctx context.Context) error {
	s.draining.Store(true)
	var err error
	if l := s.listener.Load(); l != nil {
		err = l.Close()
	}
	s.conns.CloseAll(ctx, conn.Drained, max(s.opts.DrainRate, s.conns.Len()/2))
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// ServiceChanged takes a task of the change feed, for the fuzzy watches. Subscribers hear
// of changes by Options.Pushes.
func (s *Server) ServiceChanged(task notify.ChangeTask) { s.watches.ServiceChanged(task) }

// Sessions is what the state tells of sessions that ended without this node.
func (s *Server) Sessions() registry.SessionObserver { return s.sessions }
