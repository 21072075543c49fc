package session

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/rpc"
)

// redoWorkers bounds the services that are published again at once.
const redoWorkers = 16

// publication is the client's ephemeral instances of one service. Every request carries all of them.
// It holds acknowledged instances only, so that one invalid instance cannot fail the others.
type publication struct {
	set  []naming.Registration // never changed in place
	conn *rpc.Conn             // on which the set was acknowledged
	at   time.Time
	// unsure are the updates that got no response. Consumers may have them, so no other request may take them back.
	unsure []naming.Registration // never changed in place
}

func (p publication) has(key naming.Key) bool {
	return slices.ContainsFunc(p.set, func(r naming.Registration) bool { return r.Key() == key })
}

func (p publication) without(key naming.Key) []naming.Registration { return without(p.set, key) }

func without(all []naming.Registration, key naming.Key) []naming.Registration {
	return slices.DeleteFunc(slices.Clone(all), func(r naming.Registration) bool { return r.Key() == key })
}

// withUnsure makes a request with the unsure updates in the set, and without them if the server refuses that.
func (p publication) withUnsure(request func(publication) error) error {
	if len(p.unsure) > 0 {
		updated := p
		for _, r := range p.unsure {
			updated.set = append(updated.without(r.Key()), r)
		}
		if err := request(updated); !nacosapi.Refused(err) {
			return err
		}
	}
	return request(p)
}

// sendWith publishes the set with r added or replaced.
func (p publication) sendWith(ctx context.Context, conn *rpc.Conn, r naming.Registration) error {
	set := append(p.without(r.Key()), r)
	for _, old := range p.set {
		if old.Key() == r.Key() && (old.Weight != r.Weight || old.Disabled != r.Disabled) {
			return conn.Reweigh(ctx, r, set)
		}
	}
	return conn.Publish(ctx, set)
}

// edit applies a change to a publication and returns the publication as it was before.
func (s *Session) edit(name naming.ServiceName, change func(*publication)) publication {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.published[name]
	after := before
	change(&after)
	s.published[name] = after
	if len(after.set) == 0 {
		delete(s.published, name)
	}
	return before
}

func (s *Session) publication(name naming.ServiceName) publication {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.published[name]
}

// Published tells whether the session publishes an instance, and how many of its service. It does not block.
func (s *Session) Published(key naming.Key) (has bool, count int) {
	p := s.publication(naming.ServiceOf(key))
	return p.has(key), len(p.set)
}

// write is Do under the service's lock.
func (s *Session) write(
	ctx context.Context, op string, once bool, name naming.ServiceName, f func(context.Context, *rpc.Conn) error,
) error {
	return s.Do(ctx, op, once, func(ctx context.Context, conn *rpc.Conn) error {
		return s.publishing.with(ctx, name, func() error {
			if err := conn.Err(); err != nil { // it must not take instances back from its successor
				return err
			}
			if err := f(ctx, conn); err != nil {
				return err
			}
			s.noteWritten(conn)
			return conn.Err() // the redo may have missed this write
		})
	})
}

func (s *Session) noteWritten(conn *rpc.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.written:
	default:
	}
	s.written <- conn
}

// Register adds an ephemeral instance to its service's set, or replaces its values.
func (s *Session) Register(ctx context.Context, r naming.Registration, once bool) error {
	name := naming.ServiceOf(r.Key())
	return s.write(ctx, "register", once, name, func(ctx context.Context, conn *rpc.Conn) error {
		last := s.publication(name)
		last.unsure = without(last.unsure, r.Key())
		err := last.withUnsure(func(p publication) error { return p.sendWith(ctx, conn, r) })
		s.edit(name, func(p *publication) {
			if err == nil {
				*p = publication{append(p.without(r.Key()), r), conn, time.Now(), without(p.unsure, r.Key())}
			} else if !nacosapi.Refused(err) && p.has(r.Key()) {
				p.unsure = append(without(p.unsure, r.Key()), r)
			}
		})
		return err
	})
}

// Deregister removes an ephemeral instance. Even when it fails, no redo publishes the instance again.
func (s *Session) Deregister(ctx context.Context, r naming.Registration, once bool) error {
	name := naming.ServiceOf(r.Key())
	before := s.edit(name, func(p *publication) { p.set, p.unsure = p.without(r.Key()), without(p.unsure, r.Key()) })
	return s.write(ctx, "deregister", once, name, func(ctx context.Context, conn *rpc.Conn) error {
		err := s.publication(name).withUnsure(func(p publication) error { return conn.Withdraw(ctx, r, p.set) })
		if err == nil {
			s.withdrawn.Store(conn)
		}
		if err != nil || !conn.Rollcall || before.conn == conn && before.has(r.Key()) {
			return err
		}
		// The session of an earlier connection may still own the instance. Over gRPC a client ends
		// only its own claim; HTTP ends them all.
		return s.opts.API.Deregister(ctx, r, true)
	})
}

// Verify takes the place of a beat: it tells whether the instance is still published, and usually sends nothing.
// It repeats a redo that failed. At rollcall, where an unchanged set costs no write, it also publishes once in
// each delete timeout, which restores an instance that somebody else has removed.
func (s *Session) Verify(ctx context.Context, r naming.Registration) (published bool, err error) {
	name := naming.ServiceOf(r.Key())
	err = s.write(ctx, "beat", true, name, func(ctx context.Context, conn *rpc.Conn) error {
		if p := s.publication(name); p.conn != conn || conn.Rollcall && time.Since(p.at) > naming.DeleteTimeout(r) {
			return s.republish(ctx, conn, name)
		}
		return nil
	})
	if errors.Is(err, ErrNotOffered) {
		return false, nil
	}
	return s.publication(name).has(r.Key()), err
}

// republish needs the service's lock. It forgets a set that the server refuses: Verify then
// reports its instances as lost, and they are registered one by one.
func (s *Session) republish(ctx context.Context, conn *rpc.Conn, name naming.ServiceName) error {
	last := s.publication(name)
	if len(last.set) == 0 {
		return nil
	}
	err := last.withUnsure(func(p publication) error { return conn.Publish(ctx, p.set) })
	if err == nil {
		s.edit(name, func(p *publication) { p.conn, p.at = conn, time.Now() })
	} else if nacosapi.Refused(err) && !nacosapi.Denied(err) {
		s.edit(name, func(p *publication) { p.set = nil })
	}
	return err
}

// redo publishes all sets on a new connection, and reports whether the server has decided on them. It blocks for the time of one call at most.
func (s *Session) redo(ctx context.Context, conn *rpc.Conn) (decided bool) {
	s.mu.Lock()
	names := slices.Collect(maps.Keys(s.published))
	s.mu.Unlock()
	err := s.opts.API.Retry(ctx, "register", false, func(ctx context.Context) error {
		var workers errgroup.Group
		workers.SetLimit(redoWorkers)
		for _, name := range names {
			workers.Go(func() error {
				return s.publishing.with(ctx, name, func() error {
					if conn.Err() != nil || s.publication(name).conn == conn {
						return nil
					}
					return s.republish(ctx, conn, name)
				})
			})
		}
		return workers.Wait()
	})
	if err != nil && ctx.Err() == nil {
		s.opts.Logger.Warn("registration on the new connection failed, will be repeated", "error", err)
	}
	return conn.Err() == nil && (err == nil || nacosapi.Refused(err))
}
