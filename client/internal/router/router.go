// Package router decides for each call of a client whether it goes over gRPC or over HTTP.
// With Auto, HTTP takes the ephemeral instances that gRPC refuses or has no room for,
// and also list queries if the server is rollcall or gRPC is disconnected.
package router

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/rpc"
	"github.com/rollcall-io/rollcall/client/internal/session"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

// maxSet is from how many instances of one service on further ones use HTTP: over gRPC each
// change sends the whole set.
const maxSet = 128

// Router has the calls of nacosapi.API, which documents them. It is safe for concurrent use.
type Router struct {
	HTTP    *nacosapi.API
	GRPC    *session.Session
	Auto    bool          // HTTP may serve calls that gRPC has too
	Timeout time.Duration // of a call over both protocols

	beating sync.Map // the keys of ephemeral instances on HTTP; they stay there until they are deregistered
}

// Register registers an instance.
func (r *Router) Register(ctx context.Context, in naming.Registration, once bool) error {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	if in.Persistent {
		return r.persistent(ctx, "register", once,
			func(conn *rpc.Conn) error { return conn.Register(ctx, in) },
			func() error { return r.HTTP.Register(ctx, in, once) })
	}
	if r.beats(in) {
		return r.HTTP.Register(ctx, in, once)
	}
	published, count := r.GRPC.Published(in.Key())
	movable := r.Auto && !published
	if !movable || count < maxSet {
		// A refusal may be about gRPC alone: a server without batches, or a limit of sessions.
		err := r.GRPC.Register(ctx, in, once)
		if tryHTTP := errors.Is(err, session.ErrNotOffered) || movable && nacosapi.Refused(err); !tryHTTP {
			return err
		}
	}
	err := r.HTTP.Register(ctx, in, once)
	if !nacosapi.Refused(err) {
		r.beating.Store(in.Key(), true)
	}
	return err
}

// Deregister removes an instance over the protocol that registered it.
func (r *Router) Deregister(ctx context.Context, in naming.Registration, once bool) error {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	if in.Persistent {
		return r.persistent(ctx, "deregister", once,
			func(conn *rpc.Conn) error { return conn.Withdraw(ctx, in, nil) },
			func() error { return r.HTTP.Deregister(ctx, in, once) })
	}
	if !r.beats(in) {
		if err := r.GRPC.Deregister(ctx, in, once); !errors.Is(err, session.ErrNotOffered) {
			return err
		}
	}
	err := r.HTTP.Deregister(ctx, in, once)
	if err == nil || nacosapi.Refused(err) {
		r.beating.Delete(in.Key())
	}
	return err
}

// Beat keeps an instance alive.
func (r *Router) Beat(ctx context.Context, in naming.Registration, light bool) (nacosapi.BeatAnswer, error) {
	if r.beats(in) {
		return r.HTTP.Beat(ctx, in, light)
	}
	published, err := r.GRPC.Verify(ctx, in)
	if !published {
		return nacosapi.BeatAnswer{Code: nacosapi.CodeUnknown}, err
	}
	return nacosapi.BeatAnswer{}, err
}

func (r *Router) beats(in naming.Registration) bool {
	_, found := r.beating.Load(in.Key())
	return found
}

// persistent writes a persistent instance. Nacos takes these over gRPC since 2.3 only.
func (r *Router) persistent(
	ctx context.Context, op string, once bool, overGRPC func(*rpc.Conn) error, overHTTP func() error,
) error {
	able := true
	err := r.GRPC.Do(ctx, op, once, func(_ context.Context, conn *rpc.Conn) error {
		if able = conn.Persistent; !able {
			return nil
		}
		return overGRPC(conn)
	})
	if !able || errors.Is(err, session.ErrNotOffered) {
		return overHTTP()
	}
	return err
}

// readsHTTP tells whether a read should use HTTP. At rollcall it should: those answers carry the
// log index and come from all nodes in turn, which exposes a node that is behind.
func (r *Router) readsHTTP(ctx context.Context) bool {
	if !r.Auto {
		return false
	}
	conn, err := r.GRPC.Last()
	if conn == nil {
		conn, err = r.GRPC.Conn(ctx)
	}
	return err != nil || conn.Rollcall
}

// List returns the instances of a service. The index is 0 over gRPC.
func (r *Router) List(ctx context.Context, q nacosapi.ListQuery) (l snapshot.List, index uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	if !r.readsHTTP(ctx) {
		err = r.GRPC.Do(ctx, "list", q.Once, func(ctx context.Context, conn *rpc.Conn) (err error) {
			l, err = conn.List(ctx, q.ListKey)
			return err
		})
		if !errors.Is(err, session.ErrNotOffered) {
			return l, 0, err
		}
	}
	return r.HTTP.List(ctx, q)
}

// ServiceNames returns the names of a group's services. Only HTTP has selectors.
func (r *Router) ServiceNames(ctx context.Context, group, selector string) (names []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	if selector == "" && !r.readsHTTP(ctx) {
		err = r.GRPC.Do(ctx, "names", false, func(ctx context.Context, conn *rpc.Conn) (err error) {
			names, err = nacosapi.AllPages(func(page, size int) ([]string, int, error) {
				return conn.Names(ctx, group, page, size)
			})
			return err
		})
		if !errors.Is(err, session.ErrNotOffered) {
			return names, err
		}
	}
	return r.HTTP.ServiceNames(ctx, group, selector)
}

// Watch opens a stream of a service's changes.
func (r *Router) Watch(ctx context.Context, name naming.ServiceName, index uint64) (nacosapi.Stream, error) {
	stream, err := r.GRPC.Watch(ctx, name)
	if errors.Is(err, session.ErrNotOffered) {
		return r.HTTP.Watch(ctx, name, index)
	}
	return stream, err
}
