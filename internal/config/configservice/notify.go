package configservice

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// retryPause lies between two attempts to confirm changes.
	retryPause = 200 * time.Millisecond
	// maxPending bounds the changed keys that wait. Beyond it every key counts as changed.
	maxPending = 1 << 16
)

// Observer hears of changes of any key, for watches by pattern.
type Observer interface {
	// KeysChanged is given a confirmed state and the keys that may have changed since the last call, or
	// all = true if any may have. Calls come from one goroutine. It must not block, nor keep keys.
	KeysChanged(view *config.View, keys []config.Key, all bool)
	// Watching reports whether the observer has any watch. Changes are confirmed only for those who do.
	Watching() bool
}

// Observe adds an observer for the life of the service.
func (s *Service) Observe(o Observer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.observers = append(s.observers, o)
}

// ConfigsChanged tells the service of keys that this node has applied changes to. It does not block.
func (s *Service) ConfigsChanged(keys []config.Key) { s.changes.add(keys, false) }

// ConfigsReset tells the service that any key may have changed. It does not block.
func (s *Service) ConfigsReset() {
	s.changes.add(nil, true)
	s.holdChanged()
}

// changes are the keys whose watches have to be looked at.
type changes struct {
	mu   sync.Mutex
	keys map[config.Key]struct{}
	all  bool
	due  chan struct{}
}

func newChanges() changes {
	return changes{keys: make(map[config.Key]struct{}), due: make(chan struct{}, 1)}
}

func (c *changes) add(keys []config.Key, all bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all = c.all || all || len(c.keys)+len(keys) > maxPending; !c.all {
		for _, k := range keys {
			c.keys[k] = struct{}{}
		}
	}
	select {
	case c.due <- struct{}{}:
	default:
	}
}

func (c *changes) addWatches(watches []*watch) {
	keys := make([]config.Key, len(watches))
	for i, w := range watches {
		keys[i] = w.Key()
	}
	c.add(keys, false)
}

func (c *changes) take() (keys []config.Key, all bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	keys, all = slices.Collect(maps.Keys(c.keys)), c.all
	clear(c.keys)
	c.all = false
	return keys, all
}

// Run notifies listeners and observers until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	var tending sync.WaitGroup
	defer tending.Wait()
	tending.Go(func() { s.tendHold(ctx) })
	tick := time.NewTicker(reminderTick)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
			s.send(s.dueReminders())
			continue
		case <-s.changes.due:
		}
		if keys, all := s.changes.take(); !s.notify(ctx, keys, all) {
			s.changes.add(keys, all)
			clock.Sleep(ctx, retryPause)
		}
	}
}

// notify makes one round. It reports false if the changes could not be confirmed.
func (s *Service) notify(ctx context.Context, keys []config.Key, all bool) bool {
	view, err := s.applied()
	if err != nil {
		return true // reaching the feature level is a reset
	}
	// The suspects are chosen first: a read index covers only what a client held before it was asked for.
	suspects, observers := s.suspects(view, keys, all)
	if s.awaits(view) {
		observers = nil // they would report keys as deleted; the end of the hold is a reset
	}
	if observers = slices.DeleteFunc(observers, func(o Observer) bool { return !o.Watching() }); len(suspects)+len(observers) == 0 {
		return true
	}
	if view, err = s.confirmed(ctx); err != nil {
		return false
	}
	s.send(s.outOfDate(view, suspects))
	if view.Hold == config.HoldUnset && s.holdsReads(view) {
		return len(observers) == 0 // they go by the view, which does not show the hold yet
	}
	for _, o := range observers {
		o.KeysChanged(view, keys, all)
	}
	return true
}

func (s *Service) send(due []*watch) {
	for _, w := range due {
		w.listener.notifier.Notify(w.Name)
	}
	s.metrics.notifications.Add(float64(len(due)))
}

// suspects are the watches of some keys that look out of date.
func (s *Service) suspects(view *config.View, keys []config.Key, all bool) (found []*watch, observers []Observer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if all {
		keys = slices.Collect(maps.Keys(s.watchers))
	}
	for _, k := range keys {
		for w := range s.watchers[k] {
			if w.notified || w.differs(view) {
				found = append(found, w)
			}
		}
	}
	return found, slices.Clone(s.observers)
}

// outOfDate returns the suspects that are still registered and have to be notified, and marks them.
func (s *Service) outOfDate(view *config.View, suspects []*watch) (due []*watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range suspects {
		if w.registered() && (w.notified || s.due(w, view)) {
			s.markNotified(w)
			due = append(due, w)
		}
	}
	return due
}
