package transport

import (
	"cmp"
	"context"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/tap"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

const (
	// MaxMessage bounds what a client may send, in bytes, as Nacos does.
	MaxMessage = 10 << 20
	// maxStreams bounds the calls of one connection at a time; more wait at the client.
	maxStreams = 256
	// maxHeaders bounds the HTTP/2 headers of a call, in bytes.
	maxHeaders = 16 << 10
	// buffer is the size of a connection's buffers; it is kept for each idle connection
	// when reading, and lent when writing. A health check fits in one read.
	readBuffer, writeBuffer = 512, 16 << 10
	// headerTable turns HPACK's dynamic table off. Each call of a Go client adds its own value of
	// grpc-timeout to it, so the health checks of an idle connection would fill it.
	headerTable = 0
	// window is how much a client may send ahead on a stream and connWindow on all together, in bytes.
	window, connWindow = 64 << 10, 256 << 10

	// pingAfter and pingWait find clients that vanished without closing their connection.
	pingAfter, pingWait = 10 * time.Second, 12 * time.Second
	// minPing is how often a client may ping. Clients of Nacos ping each minute or less.
	minPing = 5 * time.Second
)

// ServerOptions configure NewServer.
type ServerOptions struct {
	// Certs is nil without TLS. Strict refuses plain text beside TLS.
	Certs  *tlsconf.Certificates
	Strict bool
	// RefusedPlain hears of each client that Strict refuses. It may be nil, and must not block.
	RefusedPlain func(peer net.Addr, agent string)
	// Conns hears of the connections of a Listener. It may be nil.
	Conns ConnWatcher
	// PingTimeout is how long a client has to respond to a ping; 0 means the default.
	PingTimeout time.Duration
	// MaxMessage replaces the constant of that name unless it is 0.
	MaxMessage int
	// Hints hears of proxies that are set up wrongly.
	Hints *proxyhint.Log
	// Arrivals may be nil. Arrive gives each call its context before its handler starts, in the order in
	// which its connection sent the calls. It must not block.
	Arrivals interface {
		Arrive(context.Context) context.Context
	}
}

// tap sees each call before its handler starts.
func (o ServerOptions) tap() tap.ServerInHandle {
	return func(ctx context.Context, info *tap.Info) (context.Context, error) {
		if info.FullMethodName != payload.MethodRequest { // a client opens one stream
			hintAtCallProxy(ctx, info.Header, o.Hints)
		}
		if ctx = withHeaderBytes(withConnValues(ctx), info.Header); o.Arrivals != nil {
			ctx = o.Arrivals.Arrive(ctx)
		}
		return ctx, nil
	}
}

// NewServer makes a gRPC server with the settings of the protocol. Connections have no age limit, because the end of one
// ends what its client publishes.
func NewServer(o ServerOptions) *grpc.Server {
	return grpc.NewServer(
		grpc.Creds(sniffing{o.Certs, o.Strict, o.RefusedPlain, o.Hints, o.Conns}),
		grpc.ForceServerCodecV2(payload.Codec{}),
		boundUnzipped(),
		grpc.InTapHandle(o.tap()),
		grpc.MaxRecvMsgSize(cmp.Or(o.MaxMessage, MaxMessage)),
		grpc.MaxConcurrentStreams(maxStreams),
		grpc.MaxHeaderListSize(maxHeaders),
		grpc.HeaderTableSize(headerTable),
		grpc.ReadBufferSize(readBuffer),
		grpc.WriteBufferSize(writeBuffer),
		grpc.StaticStreamWindowSize(window),
		grpc.StaticConnWindowSize(connWindow),
		grpc.ConnectionTimeout(handshakeTimeout),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: pingAfter, Timeout: cmp.Or(o.PingTimeout, pingWait)}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: minPing, PermitWithoutStream: true}),
		grpc.WaitForHandlers(true),
	)
}
