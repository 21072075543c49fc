package subscription

import (
	"context"

	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

// listener is who is told what changes.
type listener struct {
	signal chan struct{} // something may have changed
	view   *snapshot.View
	call   func(snapshot.Event)
}

// Subscribe starts a listener's goroutine, which ends with ctx, that of a handle, and tells
// what the view shows and then what changed. stop ends it too; neither blocks.
func (s *Subscription) Subscribe(ctx context.Context, view *snapshot.View, call func(snapshot.Event)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	l := &listener{signal: make(chan struct{}, 1), view: view, call: call}
	l.signal <- struct{}{} // what is there already
	s.mu.Lock()
	s.listeners[l] = true
	s.mu.Unlock()
	if !s.set.Spawn(func() { l.run(ctx, s) }) {
		cancel()
		s.unsubscribe(l)
	}
	return cancel
}

func (s *Subscription) unsubscribe(l *listener) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.listeners, l)
}

// run calls the listener with what changed since its last call, until ctx ends.
func (l *listener) run(ctx context.Context, s *Subscription) {
	defer s.unsubscribe(l)
	told := snapshot.New(s.key.Name, nil, nil)
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.signal:
		}
		now := l.view.Of(s.current.Load())
		first := told.Source() == snapshot.FromNowhere && now.Source() != snapshot.FromNowhere // is told even when it is empty
		if e := snapshot.Diff(told, now); (first || !snapshot.Empty(e)) && ctx.Err() == nil {
			l.tell(s, e)
		}
		told = now
	}
}

// tell keeps a listener that panics from ending the process, and the other listeners.
func (l *listener) tell(s *Subscription, e snapshot.Event) {
	defer func() {
		if p := recover(); p != nil {
			s.set.opts.Logger.Error("a subscriber panicked", "service", s.key.Name, "panic", p)
		}
	}()
	l.call(e)
}
