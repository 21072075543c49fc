package consumers

import (
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Stream is an open watch.
type Stream interface {
	// Holds is what has been sent, and the Lacks of a Consumer. It is safe for concurrent use and does not block.
	Holds() (sent Sighting, lacks int64)
}

// Watcher is a watch in a Memory.
type Watcher struct {
	memory *Memory
	key    watchKey
	// The lock of the Memory's watches guards the rest.
	memo
	stream Stream // nil once it has left
}

// watchKey is the same for the long polls of one client.
type watchKey struct {
	watch  notify.Watch
	client uint64
}

type watches struct {
	mu       sync.Mutex
	open     map[*Watcher]struct{}
	left     map[watchKey]*Watcher
	dropped  int64 // when one last found no room
	stopping bool
}

// BeginStop records that the node stops. A watch that the node ends from now on counts as ended by the stop.
func (m *Memory) BeginStop() {
	m.watches.mu.Lock()
	defer m.watches.mu.Unlock()
	m.watches.stopping = true
}

// Watch records an open watch, until Close, Break or Leave. id needs no Service. The Watcher is nil if m is.
func (m *Memory) Watch(id Identity, watch notify.Watch, stream Stream) *Watcher {
	if m == nil {
		return nil
	}
	id.Service, _ = watch.Key()
	id = id.clone()
	watch = notify.Watch{Namespace: id.Service.Namespace, Group: strings.Clone(watch.Group), Name: strings.Clone(watch.Name), Prefix: watch.Prefix}
	if watch.Prefix {
		id.Service.Grouped += "*"
	}
	w := &Watcher{memory: m, key: watchKey{watch, id.hash()}, stream: stream}
	w.Consumer = Consumer{Identity: id, Why: Postponed, Opened: time.Now().UnixNano()}
	ws := &m.watches
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.open == nil {
		ws.open, ws.left = map[*Watcher]struct{}{}, map[watchKey]*Watcher{}
	}
	ws.open[w] = struct{}{}
	m.bytes.Add(-ws.forget(w.key))
	return w
}

// Close ends a watch that its client has given up. That client may have exited, or be about to open the next one.
// After Break or Leave it does nothing.
func (w *Watcher) Close() { w.end(Consumer{Why: Disconnected, Closed: true, Exited: true}) }

// Break ends a watch whose connection has broken, which need not be its client's doing.
func (w *Watcher) Break() { w.end(Consumer{Why: Disconnected, Closed: true, Reset: true}) }

// Leave ends a watch whose client is expected back.
func (w *Watcher) Leave(why Reason) { w.end(Consumer{Why: why}) }

// end takes the fields that say how a watch has ended.
func (w *Watcher) end(how Consumer) {
	if w == nil {
		return
	}
	w.memory.makeRoom()
	ws := &w.memory.watches
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if w.stream == nil {
		return
	}
	w.Holds, w.Lacks = w.stream.Holds()
	w.stream = nil
	w.Why = how.Why
	w.Closed = how.Closed
	w.Exited = how.Exited
	w.Reset = how.Reset
	w.endedByStop = ws.stopping && !how.Closed
	w.Left = time.Now().UnixNano()
	w.Heard = w.Left
	w.Sent = w.Holds.Revision
	w.remember(w.Left)
}

// remember moves an open watch to those that have left. It needs the lock of the watches.
func (w *Watcher) remember(seen int64) {
	m := w.memory
	ws := &m.watches
	delete(ws.open, w)
	w.seen = seen
	m.bytes.Add(-ws.forget(w.key))
	noSpareRoom := m.full() || m.room.paused()
	switch {
	case noSpareRoom && w.spare(m.oldest()):
		m.room.note(seen)
	case m.full():
		ws.dropped = seen
	default:
		ws.left[w.key] = w
		m.bytes.Add(w.size())
	}
}

func (w *Watcher) size() int64 { return w.Identity.size() + serviceSize(w.Service) }

// forget needs mu.
func (ws *watches) forget(key watchKey) (freed int64) {
	w := ws.left[key]
	if w == nil {
		return 0
	}
	delete(ws.left, key)
	return w.size()
}

func (ws *watches) each(q *Query, oldest int64, visit func(Consumer)) (complete bool) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if q.Connection != "" {
		return true
	}
	for w := range ws.open {
		w.report(q, (*memo).consumer, visit)
	}
	for _, w := range ws.left {
		if !w.spare(oldest) && q.LackingSince == 0 {
			w.report(q, (*memo).consumer, visit)
		}
	}
	return ws.dropped <= oldest
}

// eachLeft visits the selected ones of the watches that have ended.
func (ws *watches) eachLeft(q *Query, selected func(*Watcher) bool, describe func(*memo) Consumer, visit func(Consumer)) {
	if q.Connection != "" {
		return
	}
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.left {
		if selected(w) {
			w.report(q, describe, visit)
		}
	}
}

// report visits a watch of many services once for each that a query names, or else under its own pattern.
func (w *Watcher) report(q *Query, describe func(*memo) Consumer, visit func(Consumer)) {
	as := func(k registry.ServiceKey) {
		c := describe(&w.memo)
		if c.Service = k; w.stream != nil {
			c.Holds, c.Lacks = w.stream.Holds()
		}
		if !q.Recent(c.Lacks) {
			visit(c)
		}
	}
	if len(q.Services) == 0 || !w.key.watch.Prefix {
		if q.Wants(w.Service) {
			as(w.Service)
		}
		return
	}
	for _, k := range q.Services {
		if k == w.Service || w.key.watch.Matches(k) { // a review asks for the pattern
			as(k)
		}
	}
}

func (ws *watches) drop(selected func(*memo) bool) (freed int64) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for key, w := range ws.left {
		if selected(&w.memo) {
			freed += ws.forget(key)
		}
	}
	return freed
}
