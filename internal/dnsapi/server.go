package dnsapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"golang.org/x/net/netutil"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const (
	// maxConnections bounds TCP connections; more wait in the kernel's backlog.
	maxConnections = 64
	// maxQueries bounds the queries that are answered at once.
	maxQueries = 1024
	// writeTimeout is how long a TCP client may leave an answer unread.
	writeTimeout = 2 * time.Second
)

// Server is the DNS face of a node. It must be a listener of the change feed before Run.
type Server struct {
	opts              Options
	zone              zone
	synced            atomic.Bool // the zone was rebuilt since the node last began to serve
	tcp               net.Listener
	udp               net.PacketConn
	queries, forwards *semaphore.Weighted
	answers           *prometheus.CounterVec
}

// Listen opens both sockets; Run serves and closes them. The error names a bad setting or
// the address that cannot be had.
func Listen(o Options) (s *Server, err error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	s = newServer(o)
	if s.tcp, err = sockets.Listen("tcp", o.Addr); err == nil {
		if s.udp, err = sockets.ListenPacket("udp", s.tcp.Addr().String()); err == nil {
			return s, nil
		}
		err = errors.Join(err, s.tcp.Close())
	}
	return nil, fmt.Errorf("listen for DNS: %w (--dns-addr chooses another address)", err)
}

func newServer(o Options) *Server {
	o.UDPSize = cmp.Or(o.UDPSize, defaultUDPSize)
	return &Server{
		opts: o,
		zone: zone{origin: dns.CanonicalName(o.Domain), ttl: uint32(o.TTL / time.Second), state: o.State,
			server: ownHost(o), names: &names{state: o.State, namespaces: o.Namespaces}},
		queries:  semaphore.NewWeighted(maxQueries),
		forwards: semaphore.NewWeighted(maxForwards),
		answers: promauto.With(o.Metrics).NewCounterVec(prometheus.CounterOpts{
			Name: "rollcall_dns_queries_total", Help: "DNS queries by response code, or dropped.",
		}, []string{"outcome"}),
	}
}

// ownHost is where other resolvers reach this node.
func ownHost(o Options) string {
	if listen, err := netip.ParseAddrPort(o.Addr); err == nil && !listen.Addr().IsUnspecified() {
		return listen.Addr().String()
	}
	if ip, _ := ipOf(o.Host); o.Host == "" || ip.IsUnspecified() {
		return "127.0.0.1"
	}
	return o.Host
}

// ServiceChanged takes a task of the change feed. It is safe for concurrent use.
func (s *Server) ServiceChanged(task notify.ChangeTask) { s.zone.names.follow(task) }

// Run blocks until ctx ends, which is no error, or a socket fails. It waits for the queries
// in flight.
func (s *Server) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, server := range []*dns.Server{
		{PacketConn: s.udp, UDPSize: defaultUDPSize},
		{Listener: netutil.LimitListener(deadlineListener{s.tcp}, maxConnections)},
	} {
		server.Handler = dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) { s.handle(ctx, w, query) })
		// The library refuses a Shutdown before it has started.
		server.NotifyStartedFunc = func() { group.Go(func() error { <-ctx.Done(); return server.Shutdown() }) }
		group.Go(server.ActivateAndServe)
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("serve DNS on %s: %w", s.opts.Addr, err)
	}
	return nil
}

// deadlineListener bounds writes, which the library does not: a client that never reads
// would keep its connection, and hold up the node's stop.
type deadlineListener struct{ net.Listener }

func (l deadlineListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return deadlineConn{c}, nil
}

type deadlineConn struct{ net.Conn }

func (c deadlineConn) Write(b []byte) (int, error) {
	if err := c.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(b)
}
