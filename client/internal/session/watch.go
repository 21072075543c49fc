package session

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/rpc"
)

// keepAlive is how often a watch reports that its connection lives, as an HTTP watch does.
const keepAlive = 15 * time.Second

// watch is the pushes of one service on one connection, as a nacosapi.Stream.
type watch struct {
	session *Session
	ctx     context.Context
	conn    *rpc.Conn
	name    naming.ServiceName
	stamps  chan int64 // holds the stamp of the newest unread push
}

// Watch subscribes to a service. The stream ends with ctx or the connection; its reader then opens another.
func (s *Session) Watch(ctx context.Context, name naming.ServiceName) (nacosapi.Stream, error) {
	conn, err := s.Conn(ctx)
	if err != nil {
		return nil, err
	}
	w := &watch{s, ctx, conn, name, make(chan int64, 1)}
	s.mu.Lock()
	s.watches[name] = append(s.watches[name], w)
	s.mu.Unlock()
	err = s.subscribing.with(ctx, name, func() error {
		stamp, err := conn.Subscribe(ctx, name, true)
		s.pushed(name, stamp) // stands for the changes before the subscription
		return err
	})
	if err != nil {
		_ = w.Close() // the first error says more
		return nil, err
	}
	return w, nil
}

func (s *Session) pushed(name naming.ServiceName, stamp int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.watches[name] {
		select {
		case unread := <-w.stamps:
			stamp = max(stamp, unread)
		default:
		}
		w.stamps <- stamp
	}
}

// Next implements nacosapi.Stream.
func (w *watch) Next() (nacosapi.Event, error) {
	select {
	case stamp := <-w.stamps:
		return nacosapi.Event{Changed: true, Stamp: stamp}, nil
	case <-time.After(keepAlive):
		return nacosapi.Event{}, nil
	case <-w.conn.Retired():
		return nacosapi.Event{}, w.conn.Err()
	case <-w.ctx.Done():
		return nacosapi.Event{}, w.ctx.Err()
	}
}

// Close unsubscribes when this is the service's last watch. When the reader has found the node
// to be behind the others, the session moves to another.
func (w *watch) Close() error {
	if why := context.Cause(w.ctx); w.conn.Rollcall && errors.Is(why, nacosapi.ErrBehind) {
		w.conn.Retire(why)
	}
	s, ctx := w.session, context.WithoutCancel(w.ctx) // each request has its own timeout
	return s.subscribing.with(ctx, w.name, func() error {
		if last := s.unwatch(w); !last || w.conn.Err() != nil {
			return nil
		}
		_, err := w.conn.Subscribe(ctx, w.name, false)
		return err
	})
}

func (s *Session) unwatch(w *watch) (last bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	rest := slices.DeleteFunc(s.watches[w.name], func(other *watch) bool { return other == w })
	s.watches[w.name] = rest
	if len(rest) == 0 {
		delete(s.watches, w.name)
	}
	return len(rest) == 0
}
