// Package feed hands out what Apply did to those who wait for it: changed services, merged
// while they wait, to listeners, and indexes to readers. It keeps no state of the registry.
//
// Goroutines of its own: one notifier for each Feed, which Close ends and waits for.
package feed

import (
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/coalesce"
)

// DefaultCapacity is how many services may wait in the change feed. Nacos' notifier queue has the same size.
const DefaultCapacity = 1 << 20

// Listener is told of changes, one task at a time, by the notifier's goroutine. It may
// read the FSM. A slow one makes tasks of a service merge; one that panics is counted
// and called again with the next task.
type Listener interface {
	ServiceChanged(task notify.ChangeTask)
}

// Source is the state of which the feed tells.
type Source interface {
	// Applied is the index of the last entry applied.
	Applied() uint64
	// Service is the present value of a service, nil when it is not there.
	Service(k registry.ServiceKey) *registry.Service
}

// Options make a Feed. All of them must be given.
type Options struct {
	Source Source
	// Capacity bounds the services that wait. Beyond it all are replaced by one resync.
	Capacity int
	// Log gets listeners' panics.
	Log hclog.Logger
	// Dropped is told of tasks given up for a resync, Resynced of each resync handed out and
	// Panicked of each panic of a listener. They must not block.
	Dropped            func(tasks int)
	Resynced, Panicked func()
}

// Feed is the queue of changed services and its notifier. Putting in never waits; a
// service that waits already is not put in twice. It is safe for concurrent use.
type Feed struct {
	opts     Options
	wakeCh   chan struct{} // holds one
	stopCh   chan struct{}
	doneCh   chan struct{}
	stopOnce sync.Once

	// mu guards all below. No other lock is taken under it.
	mu        sync.Mutex
	queue     coalesce.Queue[registry.ServiceKey, feedTask] // in the order of their first change
	resync    bool                                          // comes before the queue
	resyncAt  time.Time
	listeners []Listener
}

type feedTask struct {
	revision uint64
	since    time.Time
	leeway   notify.Leeway
}

// New is an empty feed with its notifier running; end it with Close.
func New(o Options) *Feed {
	f := &Feed{
		opts:   o,
		wakeCh: make(chan struct{}, 1), stopCh: make(chan struct{}), doneCh: make(chan struct{}),
	}
	go f.run()
	return f
}

// Close stops the notifier and waits for a listener that is being called. What still waits
// is dropped.
func (f *Feed) Close() {
	f.stopOnce.Do(func() { close(f.stopCh) })
	<-f.doneCh
}

// Listen adds a listener; it is told of the changes that are handed out from now on.
func (f *Feed) Listen(l Listener) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.listeners = append(f.listeners[:len(f.listeners):len(f.listeners)], l)
}

// Changed puts a service in. A full queue is emptied in favour of one resync.
func (f *Feed) Changed(key registry.ServiceKey, revision uint64, leeway notify.Leeway) {
	f.mu.Lock()
	defer f.mu.Unlock()
	t, added := f.queue.Put(key)
	if added {
		t.since, t.leeway = time.Now(), leeway
	}
	t.revision, t.leeway = revision, min(t.leeway, leeway)
	if f.queue.Len() > f.opts.Capacity {
		f.opts.Dropped(f.queue.Len())
		f.reset()
	}
}

// reset replaces everything that waits by one resync. Under mu.
func (f *Feed) reset() {
	f.queue.Clear()
	if !f.resync {
		f.resync, f.resyncAt = true, time.Now()
	}
}

// Replaced puts a resync in place of everything: all state was replaced.
func (f *Feed) Replaced() {
	f.mu.Lock()
	f.reset()
	f.mu.Unlock()
	f.Kick()
}

// Kick wakes the notifier.
func (f *Feed) Kick() {
	select {
	case f.wakeCh <- struct{}{}:
	default:
	}
}

// run is the notifier. It ends when the feed is closed.
func (f *Feed) run() {
	defer close(f.doneCh)
	for {
		select {
		case <-f.stopCh:
			return
		case <-f.wakeCh:
		}
		for f.handOut() {
			select {
			case <-f.stopCh:
				return
			default:
			}
		}
	}
}

// handOut gives the next task to all listeners, false when there is none.
func (f *Feed) handOut() bool {
	task, listeners, found := f.next()
	if !found {
		return false
	}
	if task.Kind == notify.TaskResync {
		task.Revision = f.opts.Source.Applied()
		f.opts.Resynced()
	} else if svc := f.opts.Source.Service(task.Key); svc != nil {
		task.Kind, task.Revision = notify.TaskChange, svc.Revision
	}
	for _, l := range listeners {
		f.tell(l, task)
	}
	return true
}

// next takes the first task out. Whether a service changed or is gone is for the caller
// to see from its current value.
func (f *Feed) next() (task notify.ChangeTask, listeners []Listener, found bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.resync {
		f.resync = false
		return notify.ChangeTask{Kind: notify.TaskResync, Since: f.resyncAt}, f.listeners, true
	}
	key, t, found := f.queue.Pop()
	if !found {
		return task, nil, false
	}
	task = notify.ChangeTask{Kind: notify.TaskDelete, Key: key, Revision: t.revision, Since: t.since, Leeway: t.leeway}
	return task, f.listeners, true
}

// tell calls a listener and survives its panic.
func (f *Feed) tell(l Listener, task notify.ChangeTask) {
	defer func() {
		if p := recover(); p != nil {
			f.opts.Panicked()
			f.opts.Log.Error("listener of the change feed panicked",
				"service", task.Key.String(), "err", fmt.Sprint(p), "stack", string(debug.Stack()))
		}
	}()
	l.ServiceChanged(task)
}

// Load is how many services wait and for how long the first of them has.
func (f *Feed) Load() (depth int, age time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, first, found := f.queue.Peek(); found {
		age = time.Since(first.since)
	}
	return f.queue.Len(), age
}
