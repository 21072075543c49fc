package configs

import (
	"context"
	"fmt"
	"runtime/debug"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// maxWatched is how many configurations servers take from one connection or long poll.
const maxWatched = 10_000

// entry is a watched configuration. Set.mu guards all but name.
type entry struct {
	name     naming.ConfigName
	current  naming.Config
	watchers map[chan struct{}]struct{} // each has a value when current may have changed
	// unconfirmed has the listener read the content, because a server reports only differences.
	unconfirmed bool
	// denied keeps it out of the listen requests, where it would fail the others too.
	denied bool
}

// Watch calls f with the present state before it returns, and then from a goroutine with later ones.
func (s *Set) Watch(ctx context.Context, name naming.ConfigName, f func(naming.Config)) (stop func(), err error) {
	if name, err = naming.NormalConfigName(s.opts.Namespace, name); err != nil {
		return nil, err
	}
	if f == nil {
		return nil, naming.Invalid("f", "nil", "must be a function")
	}
	first, err := s.read(ctx, name)
	if err != nil {
		return nil, err
	}
	watching, cancel := context.WithCancel(s.ctx)
	changed := make(chan struct{}, 1)
	e, first, err := s.join(first, changed)
	if err != nil {
		cancel()
		return nil, err
	}
	defer func() {
		go func() {
			defer s.opts.Group.Done()
			defer s.leave(e, changed)
			s.deliver(watching, e, changed, first, f)
		}()
	}()
	s.call(f, first)
	return cancel, nil
}

// join adds a watcher, and one to Options.Group for its goroutine. It returns the state to start from:
// that of the other watchers, if there are any.
func (s *Set) join(read naming.Config, changed chan struct{}) (*entry, naming.Config, error) {
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	e := s.entries[read.Name]
	switch {
	case s.closed:
		s.mu.Unlock()
		return nil, read, fmt.Errorf("%s: %w", read.Name, naming.ErrClosed)
	case e == nil && len(s.entries) >= maxWatched:
		s.mu.Unlock()
		return nil, read, naming.Invalid("dataId", read.Name.DataID, fmt.Sprintf("a client watches at most %d configurations", maxWatched))
	case e == nil:
		e = &entry{name: read.Name, current: read, unconfirmed: read.Cached, watchers: map[chan struct{}]struct{}{}}
		s.entries[e.name] = e
		if s.interrupt == nil {
			s.interrupt = func() {}
			s.opts.Group.Go(s.listen)
		}
		s.interrupt()
	}
	e.watchers[changed] = struct{}{}
	s.opts.Group.Add(1)
	current := e.current
	s.mu.Unlock()
	if current == read {
		s.save(current)
	}
	return e, current, nil
}

func (s *Set) leave(e *entry, changed chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(e.watchers, changed); len(e.watchers) == 0 {
		delete(s.entries, e.name)
		s.interrupt()
	}
}

// deliver calls f with the newest state whenever that differs from the last, until ctx ends.
func (s *Set) deliver(ctx context.Context, e *entry, changed <-chan struct{}, last naming.Config, f func(naming.Config)) {
	for {
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
		s.mu.Lock()
		now := e.current
		s.mu.Unlock()
		if now != last && ctx.Err() == nil {
			last = now
			s.call(f, now)
		}
	}
}

func (s *Set) call(f func(naming.Config), config naming.Config) {
	defer func() {
		if p := recover(); p != nil {
			s.opts.Logger.Error("a watcher panicked", "config", config.Name.String(), "panic", p, "stack", string(debug.Stack()))
		}
	}()
	f(config)
}

// accept makes a server's state the current one, on disk before any watcher sees it.
func (s *Set) accept(e *entry, config naming.Config) {
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	watched := s.entries[e.name] == e
	s.mu.Unlock()
	if !watched {
		return
	}
	s.save(config)
	s.mu.Lock()
	defer s.mu.Unlock()
	e.current, e.unconfirmed = config, false
	for changed := range e.watchers {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
}
