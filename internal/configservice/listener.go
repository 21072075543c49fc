package configservice

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/inflight"
	"github.com/rollcall-io/rollcall/registry"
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

// watch is a Watch that a listener has registered. Only notified and reminders change, under the service's lock.
type watch struct {
	Watch
	listener *Listener
	// notified says that the client was sent to read the key, so what it holds is no longer known.
	notified bool
	// reminders is how many are still to come.
	reminders uint8
	// cost is what the watch has reserved, in bytes.
	cost uint16
}

// registered reports whether the watch has neither ended nor been replaced. It needs the service's lock.
func (w *watch) registered() bool { return w.listener.watches[w.Name] == w }

// differs reports whether the client must read the key.
func (w *watch) differs(v *config.View) bool {
	var md5 string
	if content := v.Get(w.Key()).For(&w.listener.client); content != nil {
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
	client   config.Client
	notifier Notifier
	watches  map[Name]*watch // under the service's lock; nil once closed
	began    time.Time
	// connection is false for a long poll.
	connection bool
	memory     listenerMemory
}

func (s *Service) listen(client config.Client, n Notifier, connection bool) *Listener {
	client.Address, client.Tag = strings.Clone(client.Address), strings.Clone(client.Tag)
	l := &Listener{service: s, client: client, notifier: n, watches: make(map[Name]*watch), began: time.Now(), connection: connection,
		memory: newListenerMemory(s.limits.Memory, client)}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listeners[l] = struct{}{}
	return l
}

// watch is Access.Watch for keys that the caller may read. A bad name is a *config.Violation.
func (l *Listener) watch(ctx context.Context, watches []Watch) (changed []Name, err error) {
	s := l.service
	// Watches are registered before they are compared, so no change falls in between.
	added, err := l.add(watches)
	if err != nil {
		return nil, err
	}
	view, err := s.applied()
	if err != nil {
		return nil, nil
	}
	var suspects []*watch
	for _, w := range added {
		if w.differs(view) {
			suspects = append(suspects, w)
		}
	}
	if len(suspects) == 0 {
		return nil, nil
	}
	if view, err = s.confirmed(ctx); err != nil {
		s.changes.addWatches(suspects)
		return nil, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// Read under the lock, so that a later change finds the watches marked as notified.
	view = cmp.Or(s.replica.Configs(), view)
	for _, w := range suspects {
		if s.due(w, view) {
			s.markNotified(w)
			changed = append(changed, w.Name)
		}
	}
	return changed, nil
}

// add registers watches and returns them, each name once.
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
	if err := l.admit(added); err != nil {
		return nil, err
	}
	for _, w := range added {
		l.unlink(w.Name)
		key := w.Key()
		if s.watchers[key] == nil {
			s.watchers[key] = make(map[*watch]struct{})
		}
		s.watchers[key][w], l.watches[w.Name] = struct{}{}, w
		s.watches++
	}
	return added, nil
}

func (s *Service) errKeysPerListener() error {
	return registry.ErrTooManyInstances.Because(fmt.Sprintf("a client may listen to at most %d configurations", s.limits.KeysPerListener))
}

// admit checks the limits and reserves the memory of new watches, under the service's lock. A watch that
// replaces another takes over its reservation, so it is never refused.
func (l *Listener) admit(watches []*watch) error {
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
		return s.errKeysPerListener()
	}
	return l.memory.take(bytes)
}

// remove ends a watch, under the service's lock.
func (l *Listener) remove(n Name) { l.memory.give(l.unlink(n)) }

// unlink takes a watch out of the maps and returns its cost, which stays reserved.
func (l *Listener) unlink(n Name) int {
	s, w, key := l.service, l.watches[n], n.Key()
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
	l.memory.hold.Release()
	l.watches = nil
	delete(l.service.listeners, l)
}
