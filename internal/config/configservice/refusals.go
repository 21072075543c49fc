package configservice

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

const (
	// comeBack is how long a client that still runs may take to listen again, after a refusal or its node's restart. The
	// slowest SDK reconnects after 11 s, and listens within 5 s more.
	comeBack = 20 * time.Second
	// Anybody can be refused, so the refusals have these bounds. The first client of a stored key always fits, and keys that
	// have never existed get only half of the room. The first client with a copy of a key has room of its own.
	maxRefusedOfKey, maxRefused, maxRefusedCopies = 100, 20_000, 10_000
)

// refusal is a client that wants to listen to a key and may not, so that it keeps whatever text it has.
type refusal struct {
	address, claimed string
	at               time.Time
	// hasCopy says that it has reported a content.
	hasCopy bool
	// connection, unless nil, keeps the refusal in force. An SDK does not ask again for a name that was dropped from its listen.
	connection *Listener
}

// refusals are guarded by the service's lock.
type refusals struct {
	byKey map[config.Key][]refusal
	// total counts the refusals, and copies the keys of which a refused client has a copy.
	total, copies int
	swept         time.Time
}

// add reports whether the refusal is new, and has found room.
func (t *refusals) add(k config.Key, stored bool, r refusal) bool {
	t.sweep(r.at)
	known := t.byKey[k]
	firstCopy := r.hasCopy && !anyCopy(known)
	for i, other := range known {
		if other.address == r.address && other.claimed == r.claimed && other.connection == r.connection {
			known[i].at = r.at
			known[i].hasCopy = other.hasCopy || r.hasCopy // the clients of one host look the same
			if firstCopy {
				t.copies++
			}
			return false
		}
	}
	switch {
	case firstCopy && t.copies < maxRefusedCopies:
	case len(known) >= maxRefusedOfKey, len(known) > 0 && t.total >= maxRefused, !stored && t.total >= maxRefused/2:
		return false
	}
	if t.byKey == nil {
		t.byKey = map[config.Key][]refusal{}
	}
	t.byKey[k] = append(known, r)
	t.total++
	if firstCopy {
		t.copies++
	}
	return true
}

func anyCopy(all []refusal) bool {
	return slices.ContainsFunc(all, func(r refusal) bool { return r.hasCopy })
}

func (t *refusals) drop(k config.Key, ended func(refusal) bool) {
	known := t.byKey[k]
	hadCopy := anyCopy(known)
	kept := slices.DeleteFunc(known, ended)
	if hadCopy && !anyCopy(kept) {
		t.copies--
	}
	t.total -= len(known) - len(kept)
	if len(kept) == 0 {
		delete(t.byKey, k)
		return
	}
	t.byKey[k] = kept
}

// sweep drops the expired ones, at most once a second.
func (t *refusals) sweep(now time.Time) {
	if now.Sub(t.swept) < time.Second {
		return
	}
	t.swept = now
	for k := range t.byKey {
		t.drop(k, func(r refusal) bool { return r.connection == nil && now.Sub(r.at) >= comeBack })
	}
}

// of lists the refused clients of a key.
func (t *refusals) of(k config.Key, now time.Time) (found []Listening) {
	t.sweep(now)
	for _, r := range t.byKey[k] {
		found = append(found, r.listening(now))
	}
	return found
}

func (r refusal) listening(now time.Time) Listening {
	l := listening(listenerClient{Client: config.Client{Address: r.address, Claimed: r.claimed}}, Watch{}, nil)
	l.Refusal = &Refusal{Ago: now.Sub(r.at), Connected: r.connection != nil}
	return l
}

// refuse notes a client, with its connection if that stays. It needs the service's lock.
func (s *Service) refuse(c config.Client, w Watch, connection *Listener) {
	k := w.Key()
	if k.Validate() != nil {
		return
	}
	s.noteSign(w)
	view := s.replica.Configs()
	if view == nil {
		return
	}
	k = config.Key{Namespace: strings.Clone(k.Namespace), Group: strings.Clone(k.Group), DataID: strings.Clone(k.DataID)}
	added := s.refused.add(k, view.Get(k) != nil, refusal{c.Address, c.Claimed, time.Now(), w.hasCopy(), connection})
	if !added || connection == nil {
		return
	}
	if connection.refused == nil {
		connection.refused = map[config.Key]config.Key{}
	}
	connection.refused[k] = k
}

// RefusePoll notes a long poll that was refused before it began, for bad credentials such as a token of Nacos.
// It blocks while the hold is being set.
func (s *Service) RefusePoll(ctx context.Context, address string, watches []Watch) {
	client := config.Client{Address: strings.Clone(address)}
	s.mu.Lock()
	for _, w := range watches {
		s.refuse(client, w, nil)
	}
	s.mu.Unlock()
	s.awaitHold(ctx)
}

// Refuse notes watches that were refused for the client's credentials or permissions. Those that it has already stay in force.
// It blocks while the hold is being set.
func (l *Listener) Refuse(ctx context.Context, watches []Watch) {
	if len(watches) == 0 {
		return
	}
	s := l.service
	var connection *Listener
	if l.connection {
		connection = l
	}
	s.mu.Lock()
	for _, w := range watches[:min(len(watches), s.limits.KeysPerListener)] {
		if l.watches != nil && l.watches[w.Name] == nil {
			s.refuse(l.client.Client, w, connection)
		}
	}
	s.mu.Unlock()
	s.awaitHold(ctx)
}

// Revoke is Close for a connection that has lost its credentials or a permission. Its client counts as refused until it listens again.
func (l *Listener) Revoke() {
	s := l.service
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range l.watches {
		s.refuse(l.client.Client, w.Watch, nil)
	}
	l.close(true)
}

// endRefusal needs the service's lock.
func (l *Listener) endRefusal(k config.Key) {
	k, refused := l.refused[k]
	if !refused {
		return
	}
	delete(l.refused, k)
	l.service.refused.drop(k, func(r refusal) bool { return r.connection == l })
}
