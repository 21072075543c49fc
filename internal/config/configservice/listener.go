package configservice

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Limits bound the listeners of one node.
type Limits struct {
	// KeysPerListener bounds the keys of one connection or long poll.
	KeysPerListener int
	// Memory is the pool from which all listeners reserve, nil for no bound.
	Memory *inflight.Pool
}

func (l Limits) orDefaults() Limits {
	l.KeysPerListener = cmp.Or(l.KeysPerListener, 10_000)
	return l
}

// maxMD5 is as much of a client's checksum as is kept. One more than a real one has, so a longer one differs.
const maxMD5 = 33

// Name is a key as a client spells it. Clients look names up as text, so one that says `public` must be
// told `public`, and one that says nothing must be told nothing.
type Name struct{ Tenant, Group, DataID string }

// Key is the key that the name stands for.
func (n Name) Key() config.Key { return config.NewKey(n.Tenant, n.Group, n.DataID) }

// Watch is a name and the checksum of what the client holds, "" for nothing.
type Watch struct {
	Name
	MD5 string
}

// watch is a Watch that a listener has registered. Only notified, notifiedAt and reminders change, under the service's lock.
type watch struct {
	Watch
	listener *Listener
	// notified says that the client was sent to read the key, so what it holds is no longer known.
	notified bool
	// reminders is how many are still to come.
	reminders uint8
	// cost is what the watch has reserved, in bytes.
	cost uint16
	// notifiedAt is the tick of the reminders in which notified was last set.
	notifiedAt uint32
}

// registered reports whether the watch has neither ended nor been replaced. It needs the service's lock.
func (w *watch) registered() bool { return w.listener.watches[w.Name] == w }

// differs reports whether the client must read the key.
func (w *watch) differs(v *config.View) bool {
	var md5 string
	if content := v.Get(w.Key()).For(&w.listener.client.Client); content != nil {
		md5 = content.MD5
	}
	return md5 != w.MD5
}

// Notifier is a client that listens.
type Notifier interface {
	// Notify says that a key has changed. It must not block. It may still be called just after the
	// watch has ended.
	Notify(Name)
}

// Listener is the watches of one long poll or one connection. It is safe for concurrent use.
type Listener struct {
	service  *Service
	client   listenerClient
	notifier Notifier
	watches  map[Name]*watch // under the service's lock; nil once closed
	began    time.Time
	// connection is false for a long poll.
	connection bool
	// reminded is set from a reminder until the next listen, under the service's lock.
	reminded bool
	// resumed is Span.Resumed, under the service's lock.
	resumed bool
	memory  listenerMemory
	// refused are the keys for which the service's refusals name this connection, under the service's lock. The value is
	// the table's copy of the key: a caller's key may point into a request's buffer, which the table must not keep.
	refused map[config.Key]config.Key
}

// listenerClient is who listens. Only app changes, under the service's lock.
type listenerClient struct {
	config.Client
	app string
}

// SetApp keeps the application's name as its client gives it, cut at the limit of a session's texts.
func (l *Listener) SetApp(name string) {
	if name == "" || name == "unknown" { // what SDKs send for none
		return
	}
	name = strings.Clone(strings.ToValidUTF8(name[:min(len(name), registry.MaxSessionText)], ""))
	l.service.mu.Lock()
	defer l.service.mu.Unlock()
	l.client.app = name
}

// SetResumed notes that the client has only reconnected, and has not just started.
func (l *Listener) SetResumed() {
	l.service.mu.Lock()
	defer l.service.mu.Unlock()
	l.resumed = true
}

func (s *Service) listen(client config.Client, n Notifier, connection bool) *Listener {
	client.Address, client.Tag = strings.Clone(client.Address), strings.Clone(client.Tag)
	l := &Listener{service: s, client: listenerClient{Client: client}, notifier: n, watches: make(map[Name]*watch), began: time.Now(), connection: connection,
		memory: newListenerMemory(s.limits.Memory, client)}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listeners[l] = struct{}{}
	return l
}

// watch is Access.Watch for keys that the caller may read. A bad name is a *config.Violation.
func (l *Listener) watch(ctx context.Context, watches []Watch) (changed []Name, err error) {
	// Watches are registered before they are compared, so no change falls in between.
	added, err := l.add(watches)
	if err != nil && added == nil {
		return nil, err
	}
	changed = l.compare(ctx, added)
	l.service.awaitHold(ctx)
	if err == nil {
		return changed, nil
	}
	if len(changed) == 0 {
		return nil, err
	}
	// SDKs send a key that has changed together with those that were refused, and read it only after a success.
	return append(changed, l.unaccepted(added)...), nil
}

// unaccepted are the refused watches of a connection whose keys have not changed. A client that is told to read
// them too listens to them again, instead of taking them as accepted.
func (l *Listener) unaccepted(watches []*watch) (names []Name) {
	s := l.service
	s.mu.Lock()
	defer s.mu.Unlock()
	view := s.replica.Configs()
	for _, w := range watches {
		if l.connection && view != nil && !w.registered() && !w.notified && !w.differs(view) {
			names = append(names, w.Name)
		}
	}
	return names
}

// compare returns the names of the watches whose clients must read their keys.
func (l *Listener) compare(ctx context.Context, added []*watch) (changed []Name) {
	s := l.service
	view, err := s.applied()
	if err != nil {
		return nil
	}
	var suspects []*watch
	for _, w := range added {
		if w.differs(view) {
			suspects = append(suspects, w)
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	if view, err = s.confirmed(ctx); err != nil {
		s.mu.Lock()
		suspects = slices.DeleteFunc(suspects, func(w *watch) bool { return !w.registered() })
		s.mu.Unlock()
		s.changes.addWatches(suspects)
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// Read under the lock, so that a later change finds the watches marked as notified.
	view = cmp.Or(s.replica.Configs(), view)
	for _, w := range suspects {
		if s.due(w, view) {
			if w.notified = true; w.registered() {
				s.markNotified(w)
			}
			changed = append(changed, w.Name)
		}
	}
	return changed
}

// add registers watches and returns them, each name once. Without memory for new names it registers only those
// that the listener has already, and returns all with the error.
func (l *Listener) add(watches []Watch) ([]*watch, error) {
	s := l.service
	if len(watches) > s.limits.KeysPerListener {
		return nil, s.errKeysPerListener()
	}
	added, byName := make([]*watch, 0, len(watches)), make(map[Name]*watch, len(watches))
	for _, w := range watches {
		if err := w.Key().Validate(); err != nil {
			return nil, err
		}
		if byName[w.Name] == nil {
			name := Name{strings.Clone(w.Tenant), strings.Clone(w.Group), strings.Clone(w.DataID)}
			byName[name] = &watch{Watch: Watch{Name: name}, listener: l}
			added = append(added, byName[name])
		}
		byName[w.Name].MD5 = strings.Clone(w.MD5[:min(len(w.MD5), maxMD5)])
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if l.watches == nil {
		return nil, nil
	}
	for _, w := range added {
		s.noteSign(w.Watch)
	}
	bytes, err := l.admit(added)
	if err != nil {
		return nil, err
	}
	refusal := l.memory.take(bytes)
	for _, w := range added {
		if refusal != nil && l.watches[w.Name] == nil {
			continue
		}
		l.unlink(w.Name)
		key := w.Key()
		if s.watchers[key] == nil {
			s.watchers[key] = make(map[*watch]struct{})
		}
		s.watchers[key][w], l.watches[w.Name] = struct{}{}, w
		s.watches++
	}
	l.renewReminders()
	return added, refusal
}

func (s *Service) errKeysPerListener() error {
	return registry.ErrTooManyInstances.Because(fmt.Sprintf("a client may listen to at most %d configurations", s.limits.KeysPerListener))
}

// admit checks the limit of keys and returns the memory of new watches, under the service's lock. A watch that
// replaces another takes over its reservation, so it is never refused.
func (l *Listener) admit(watches []*watch) (int, error) {
	s, more, bytes := l.service, 0, 0
	for _, w := range watches {
		if present := l.watches[w.Name]; present != nil {
			w.cost = present.cost
		} else {
			w.cost = s.costOf(w.Name)
			more, bytes = more+1, bytes+int(w.cost)
		}
	}
	if len(l.watches)+more > s.limits.KeysPerListener {
		return 0, s.errKeysPerListener()
	}
	return bytes, nil
}

// remove ends a watch, under the service's lock.
func (l *Listener) remove(n Name) { l.memory.give(l.unlink(n)) }

// unlink takes a watch out of the maps and returns its cost, which stays reserved.
func (l *Listener) unlink(n Name) int {
	s, w, key := l.service, l.watches[n], n.Key()
	l.endRefusal(key)
	if w == nil {
		return 0
	}
	delete(l.watches, n)
	if delete(s.watchers[key], w); len(s.watchers[key]) == 0 {
		delete(s.watchers, key)
	}
	s.watches--
	return int(w.cost)
}

// Unwatch ends the watches of some names.
func (l *Listener) Unwatch(names []Name) {
	l.service.mu.Lock()
	defer l.service.mu.Unlock()
	for _, n := range names {
		l.remove(n)
	}
}

// Close ends all watches. It may be called again.
func (l *Listener) Close() {
	l.service.mu.Lock()
	defer l.service.mu.Unlock()
	l.close(false)
}

// close needs the service's lock.
func (l *Listener) close(left bool) {
	l.remember(left)
	for n := range l.watches {
		l.unlink(n)
	}
	for k := range l.refused {
		l.endRefusal(k)
	}
	l.memory.hold.Release()
	l.watches = nil
	delete(l.service.listeners, l)
}
