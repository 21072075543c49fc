// Package session keeps a client connected over gRPC. It replaces a connection that fails, and
// publishes the client's ephemeral instances again on the new one (Nacos calls this redo).
package session

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/rpc"
)

// ErrNotOffered means that the servers answer over HTTP but not over gRPC. The session has ended for good.
var ErrNotOffered = errors.New("the servers do not offer gRPC")

// Options configure a Session.
type Options struct {
	API      *nacosapi.API // supplies the server list and the retry policy
	Conn     rpc.Options   // New sets Pushed
	Optional bool          // the session may end with ErrNotOffered
	Logger   *slog.Logger
}

// Session is a sequence of connections. It is safe for concurrent use. Its calls block and fail
// like those of nacosapi.API, and with ErrNotOffered.
type Session struct {
	// id and attempts label the connections. Only Run counts the attempts.
	id, attempts uint64

	opts   Options
	needed chan struct{} // closed by the first call: an unused client does not connect
	need   func()
	state  atomic.Pointer[state]

	publishing, subscribing serviceLocks

	// carrier is a replaced connection that stays open for its instances, until a later one takes writes. Only Run uses it.
	carrier   *rpc.Conn
	written   chan *rpc.Conn           // holds the connection of the last successful write
	withdrawn atomic.Pointer[rpc.Conn] // that of the last deregistration

	mu        sync.Mutex
	published map[naming.ServiceName]publication
	watches   map[naming.ServiceName][]*watch
}

// state is the outcome of the last attempt to connect; both fields are nil before the first.
type state struct {
	conn     *rpc.Conn
	err      error
	replaced chan struct{}
}

// New makes a Session. Its calls need Run to be running.
func New(o Options) *Session {
	s := &Session{
		opts: o, needed: make(chan struct{}), written: make(chan *rpc.Conn, 1),
		published: map[naming.ServiceName]publication{}, watches: map[naming.ServiceName][]*watch{},
	}
	s.opts.Conn.Pushed = s.pushed
	s.id = rand.Uint64()
	s.need = sync.OnceFunc(func() { close(s.needed) })
	s.state.Store(&state{replaced: make(chan struct{})})
	return s
}

func (s *Session) setState(conn *rpc.Conn, err error) {
	close(s.state.Swap(&state{conn, err, make(chan struct{})}).replaced)
}

// Last returns the outcome of the last attempt to connect, two nils before the first. It does not block.
func (s *Session) Last() (*rpc.Conn, error) {
	now := s.state.Load()
	return now.conn, now.err
}

// Conn returns the connection, or why there is none. It waits for the first attempt to connect,
// and for the first after a connection was lost.
func (s *Session) Conn(ctx context.Context) (*rpc.Conn, error) {
	s.need()
	for {
		now := s.state.Load()
		if now.err != nil || now.conn != nil && now.conn.Err() == nil {
			return now.conn, now.err
		}
		select {
		case <-now.replaced:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Do calls f with the connection, and repeats it as nacosapi.API.Retry does.
func (s *Session) Do(ctx context.Context, op string, once bool, f func(context.Context, *rpc.Conn) error) error {
	var ended error
	err := s.opts.API.Retry(ctx, op, once, func(ctx context.Context) error {
		conn, err := s.Conn(ctx)
		if errors.Is(err, ErrNotOffered) {
			ended = err
			return nil
		}
		if err != nil {
			return err
		}
		return f(ctx, conn)
	})
	if ended != nil {
		return ended
	}
	return err
}
