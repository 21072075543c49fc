package session

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/rpc"
)

const (
	// healthInterval is between two health checks, as in Nacos' clients.
	healthInterval = 5 * time.Second
	// dialStagger is the head start of one server over the next.
	dialStagger = 250 * time.Millisecond
	// firstPause and longestPause are between two attempts to connect.
	firstPause   = 100 * time.Millisecond
	longestPause = 2 * time.Second
	// giveUpAfter is how long only HTTP must have answered until an optional session that once had a
	// connection ends. It outlasts a node's drain, and leaves time to register within the session TTL.
	giveUpAfter = 8 * time.Second
)

var errUnlisted = errors.New("the address server no longer lists the server")

// Run keeps the session connected from its first call on. It blocks until ctx or the session ends.
func (s *Session) Run(ctx context.Context) {
	select {
	case <-s.needed:
	case <-ctx.Done():
		s.setState(nil, naming.ErrClosed)
		return
	}
	var old *rpc.Conn
	defer func() { old.Close(); s.closeCarrier() }()
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		conn, err := s.connect(ctx, old)
		s.setState(conn, err)
		if err != nil {
			return
		}
		s.opts.Logger.Info("connected over gRPC", "server", conn.Server)
		began := time.Now()
		moved := s.redo(ctx, conn)
		if s.carrier == nil {
			s.carrier, old = old, nil
		}
		if old.Close(); moved {
			s.closeCarrier()
		}
		old = conn
		s.monitor(ctx, conn)
		if time.Since(began) > longestPause {
			pause = firstPause
		}
		backoff.Pause(ctx, pause)
	}
}

// closeCarrier unlists the instances that have not moved to a later connection.
func (s *Session) closeCarrier() {
	s.carrier.Close()
	s.carrier = nil
}

// connect dials until it has a successor for old, which may be nil. Errors: ErrNotOffered, ErrClosed.
func (s *Session) connect(ctx context.Context, old *rpc.Conn) (*rpc.Conn, error) {
	onlyHTTPSince := time.Now()
	for pause := firstPause; ctx.Err() == nil; pause = min(2*pause, longestPause) {
		conn, onlyHTTP, err := s.attempt(ctx, old)
		switch {
		case err == nil:
			return conn, nil
		case !onlyHTTP:
			onlyHTTPSince = time.Now()
		case old == nil || time.Since(onlyHTTPSince) > giveUpAfter:
			s.opts.Logger.Info("no server offers gRPC, using HTTP from now on", "error", err)
			return nil, ErrNotOffered
		}
		s.setState(nil, err)
		backoff.Pause(ctx, pause)
	}
	return nil, naming.ErrClosed
}

// attempt dials every server once. An optional session checks meanwhile whether HTTP works, to tell
// servers without gRPC from servers that are down.
func (s *Session) attempt(ctx context.Context, old *rpc.Conn) (conn *rpc.Conn, onlyHTTP bool, err error) {
	servers, err := s.opts.API.Servers(ctx)
	if err != nil {
		return nil, false, err
	}
	rand.Shuffle(len(servers), func(i, j int) { servers[i], servers[j] = servers[j], servers[i] })
	if i := slices.IndexFunc(servers, func(server string) bool { return old != nil && server == old.Server }); i >= 0 {
		servers = append(slices.Delete(servers, i, i+1), old.Server)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	headStart, dialed := context.WithTimeout(ctx, dialStagger)
	var probe sync.WaitGroup
	probe.Go(func() {
		<-headStart.Done()
		onlyHTTP = s.opts.Optional && s.opts.API.Serving(ctx)
	})
	conn, err = s.dialFirst(ctx, servers)
	_, answered := errors.AsType[*nacosapi.ServerError](err) // it has gRPC, but is starting or draining
	if err == nil || answered {
		cancel()
	}
	dialed()
	probe.Wait()
	if err != nil { // not wrapped: it is no answer to the caller's request
		err = fmt.Errorf("no gRPC connection: %v", err)
	}
	return conn, onlyHTTP && !answered, err
}

// dialFirst returns the first connection that succeeds. The dials overlap, so that servers which
// drop packets cost one timeout together.
func (s *Session) dialFirst(ctx context.Context, servers []string) (*rpc.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.attempts++
	opts := s.opts.Conn
	opts.Dial = fmt.Sprintf("%d.%d", s.id, s.attempts)
	var winner atomic.Pointer[rpc.Conn]
	var dials sync.WaitGroup
	errs := make([]error, len(servers))
	for i, server := range servers {
		headStart, done := context.WithTimeout(ctx, dialStagger)
		dials.Go(func() {
			defer done()
			conn, err := rpc.Dial(ctx, server, opts)
			if errs[i] = err; err == nil && winner.CompareAndSwap(nil, conn) {
				cancel()
			} else {
				conn.Close()
			}
		})
		if <-headStart.Done(); ctx.Err() != nil {
			break
		}
	}
	dials.Wait()
	if conn := winner.Load(); conn != nil {
		return conn, nil
	}
	return nil, errors.Join(errs...)
}

// monitor checks a connection until it is retired or ctx ends.
func (s *Session) monitor(ctx context.Context, conn *rpc.Conn) {
	ticker := time.NewTicker(healthInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-conn.Retired():
			s.opts.Logger.Warn("replacing the gRPC connection", "server", conn.Server, "reason", conn.Err())
			return
		case writable := <-s.written:
			// The carrier's claims must not outlast a deregistration, even if other instances have not moved.
			if writable == conn && s.carrier != nil && (s.redo(ctx, conn) || s.withdrawn.Load() == conn) {
				s.closeCarrier()
			}
			continue
		case <-ticker.C:
		}
		if servers, err := s.opts.API.Servers(ctx); err == nil && !slices.Contains(servers, conn.Server) {
			conn.Retire(errUnlisted)
		} else {
			conn.Check(ctx)
		}
	}
}
