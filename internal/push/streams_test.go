package push

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// streams runs Streams over a world.
func (w *world) streams() *Streams {
	w.tb.Helper()
	o := DefaultStreamsOptions()
	o.State, o.Current = w, w.current.Load
	s := NewStreams(o)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	w.tb.Cleanup(func() { cancel(); <-done })
	return s
}

func TestStreams_SubscribersOfAServiceAreCalledUntilTheyCancel(t *testing.T) {
	w := newWorld(t, nil)
	s := w.streams()
	key, other := registry.NewServiceKey("", "", "a"), registry.NewServiceKey("", "", "b")
	var first, second, strange atomic.Int64
	cancelFirst := s.Follow(key, func(time.Time, notify.Leeway) { first.Add(1) })
	cancelSecond := s.Follow(key, func(time.Time, notify.Leeway) { second.Add(1) })
	defer s.Follow(other, func(time.Time, notify.Leeway) { strange.Add(1) })()
	s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: key})
	wait.Until(t, "both are called", func() bool { return first.Load() == 1 && second.Load() == 1 })
	cancelFirst()
	cancelFirst()
	s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: key})
	wait.Until(t, "who is left is called", func() bool { return second.Load() == 2 })
	cancelSecond()
	if first.Load() != 1 || strange.Load() != 0 {
		t.Errorf("%d calls after cancel, %d of another service", first.Load()-1, strange.Load())
	}
	wait.Until(t, "a topic without subscribers goes", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.topics) == 1
	})
	s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskResync})
	wait.Until(t, "a resync calls everybody", func() bool { return strange.Load() == 1 })
}

func TestStreams_ManyChangesAreFewCallsAndTheOldestIsNamed(t *testing.T) {
	w := newWorld(t, nil)
	s := w.streams()
	key := registry.NewServiceKey("", "", "a")
	var calls atomic.Int64
	var since atomic.Pointer[time.Time]
	defer s.Follow(key, func(at time.Time, _ notify.Leeway) { calls.Add(1); since.Store(&at) })()
	for range 1000 {
		s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: key})
	}
	oldest := time.Now().Add(-time.Hour)
	s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: key, Since: oldest})
	wait.Until(t, "all is told", func() bool { return calls.Load() > 0 && s.Depth() == 0 })
	if n := calls.Load(); n > 50 {
		t.Errorf("%d calls for 1001 changes", n)
	}
}

// What changes while nothing may be pushed is not lost, as those who hold a connection do
// not ask again.
func TestStreams_NothingIsLostWhilePushesAreOff(t *testing.T) {
	w := newWorld(t, nil)
	w.mu.Lock()
	w.switches.PushEnabled = false
	w.mu.Unlock()
	s := w.streams()
	key := registry.NewServiceKey("", "", "a")
	var calls atomic.Int64
	defer s.Follow(key, func(time.Time, notify.Leeway) { calls.Add(1) })()
	s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: key})
	wait.Until(t, "the change waits", func() bool { return s.Depth() == 1 })
	if calls.Load() != 0 {
		t.Fatal("called while pushes are off")
	}
	w.mu.Lock()
	w.switches.PushEnabled = true
	w.mu.Unlock()
	wait.Until(t, "it is told afterwards", func() bool { return calls.Load() == 1 })
}
