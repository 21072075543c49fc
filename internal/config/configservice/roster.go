package configservice

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// A client that long-polls has no watch from the response until its next poll, which is just when it lacks
// the new content, and a client that hangs loses its connection. So listeners that have ended are remembered,
// within these bounds.
const (
	endedMemory = 45 * time.Second
	// A watch with a long name counts as several, so that the memory is bounded too.
	maxEndedWatches, endedNameBytes = 100_000, 128
)

// Roster knows the listeners of a cluster. It is safe for concurrent use.
type Roster interface {
	// Listeners asks all members, within a time limit of its own, and names those that did not respond.
	Listeners(context.Context, ListenerQuery) (found []Listening, unanswered []string)
	// Lost names the members that have been silent for so long that their clients have gone elsewhere.
	Lost(context.Context) []string
	// RestartedWithin reports whether this node has had clients before, and has served for less than a time.
	RestartedWithin(time.Duration) bool
}

// ListenerQuery selects the watches of one key, or if Key is zero those of one client address.
type ListenerQuery struct {
	Key     config.Key `json:"key"`
	Address string     `json:"address,omitempty"`
	// Ended adds the watches of Key that have ended lately. Pass the result of all nodes to Clients.
	Ended bool `json:"ended,omitempty"`
	// Refused adds the clients that may not listen to Key. With Held it adds those that have a content, which 1.4.0 ignores.
	Refused bool `json:"refused,omitempty"`
	// Held selects instead one watch of each key that the hold keeps from its listeners, up to a bound.
	Held bool `json:"held,omitempty"`
}

// Listening is one watch: a client and the checksum that it last reported for a key.
type Listening struct {
	Address string        `json:"address"`
	Key     config.Key    `json:"key"`
	MD5     string        `json:"md5"`
	Client  config.Client `json:"client"`
	App     string        `json:"app,omitempty"`
	// Current says whether the client holds what it is served. It is set in the response to a query by address,
	// which has no Client.
	Current *bool `json:"current,omitempty"`
	// Node is left to the caller.
	Node string `json:"node,omitempty"`
	// Span is nil in the response to a query by address. Its key is the one that other releases read.
	Span *Span `json:"poll,omitempty"`
	// Refusal is set, in place of a Span, for a client that may not listen.
	Refusal *Refusal `json:"refusal,omitempty"`
	// Proxied says that the connection of a client that reports an address comes from a trusted proxy. It is left to the caller.
	Proxied bool `json:"-"`
}

// Refusal says when a client was last refused, and whether it still has the connection on which that happened.
type Refusal struct {
	Ago       time.Duration `json:"ago"`
	Connected bool          `json:"connected,omitempty"`
}

// host is both addresses of a client. The reported one alone is not enough: with Docker's bridge it is the same on every host.
type host struct{ reported, connection string }

func (l Listening) host() host {
	if l.Proxied { // it may return through another proxy
		return host{reported: l.Address}
	}
	return host{l.Address, l.Client.Address}
}

// Hosts are the addresses at which the client may run.
func (l Listening) Hosts() []string {
	h := l.host()
	if h.connection == "" || h.connection == h.reported {
		return []string{h.reported}
	}
	return []string{h.reported, h.connection}
}

// Span is the lifetime of a long poll or of a connection's watch. It holds ages, since the clocks of nodes differ.
type Span struct {
	Began time.Duration `json:"began"`
	// Ended is 0 while it waits.
	Ended time.Duration `json:"ended,omitempty"`
	// Left says that the client is not expected back: it did not wait for the response, or its connection
	// ended without an open notification.
	Left       bool `json:"left,omitempty"`
	Connection bool `json:"connection,omitempty"`
	// Resumed says that a connection continues an earlier one of its process.
	Resumed bool `json:"resumed,omitempty"`
}

// endedListener is what is remembered of a long poll or a connection.
type endedListener struct {
	client       listenerClient
	watches      []endedWatch
	began, ended time.Time
	connection   bool
}

type endedWatch struct {
	Watch
	left bool
}

// endedListeners holds the oldest first. The service's lock guards it.
type endedListeners struct {
	listeners []endedListener
	watches   int
}

func (p endedListener) weight() (n int) {
	for _, w := range p.watches {
		n += 1 + w.size()/endedNameBytes
	}
	return n
}

func (e *endedListeners) add(p endedListener) {
	e.listeners, e.watches = append(e.listeners, p), e.watches+p.weight()
	e.expire(p.ended)
}

func (e *endedListeners) expire(now time.Time) {
	for len(e.listeners) > 0 && (e.watches > maxEndedWatches || now.Sub(e.listeners[0].ended) > endedMemory) {
		e.watches -= e.listeners[0].weight()
		e.listeners[0], e.listeners = endedListener{}, e.listeners[1:]
	}
}

// remember keeps the watches of a listener that ends. It needs the service's lock.
func (l *Listener) remember(left bool) {
	if len(l.watches) == 0 {
		return
	}
	p := endedListener{l.client, make([]endedWatch, 0, len(l.watches)), l.began, time.Now(), l.connection}
	for _, w := range l.watches {
		p.watches = append(p.watches, endedWatch{w.Watch, left || l.connection && !w.notified})
	}
	l.service.ended.add(p)
}

func listening(client listenerClient, w Watch, poll *Span) Listening {
	return Listening{Address: cmp.Or(client.Claimed, client.Address), Key: w.Key(), MD5: w.MD5, Client: client.Client, App: client.app, Span: poll}
}

// Listeners lists the watches on this node that a query selects, in no order.
func (s *Service) Listeners(q ListenerQuery) (found []Listening) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q.Held {
		return s.copies(q.Refused)
	}
	if q.Key == (config.Key{}) {
		return s.listenersAt(q.Address)
	}
	now := time.Now()
	for w := range s.watchers[q.Key] {
		l := w.listener
		found = append(found, listening(l.client, w.Watch, &Span{Began: now.Sub(l.began), Connection: l.connection, Resumed: l.resumed}))
	}
	if q.Refused {
		found = append(found, s.refused.of(q.Key, now)...)
	}
	if !q.Ended {
		return found
	}
	s.ended.expire(now)
	for _, p := range s.ended.listeners {
		for _, w := range p.watches {
			if w.DataID == q.Key.DataID && w.Key() == q.Key {
				found = append(found, listening(p.client, w.Watch, &Span{Began: now.Sub(p.began), Ended: max(now.Sub(p.ended), 1), Left: w.left, Connection: p.connection}))
			}
		}
	}
	return found
}

func (s *Service) listenersAt(address string) (found []Listening) {
	view := s.replica.Configs()
	for l := range s.listeners {
		if !ipaddr.Same(l.client.Address, address) && (l.client.Claimed == "" || !ipaddr.Same(l.client.Claimed, address)) {
			continue
		}
		for _, w := range l.watches {
			found = append(found, Listening{Address: address, Key: w.Key(), MD5: w.MD5, App: l.client.app, Current: new(view != nil && !w.differs(view))})
		}
	}
	return found
}

// Clients reduces the watches of one key, from all nodes, to one for each client. Clients have no identity,
// so a poll or connection counts as the successor of one with the same addresses and tag that had ended when it began.
func Clients(watches []Listening) (clients []Listening) {
	type source struct {
		host
		tag        string
		connection bool
	}
	polls := make(map[source][]Listening)
	for _, w := range watches {
		if w.Span != nil {
			from := source{w.host(), w.Client.Tag, w.Span.Connection}
			polls[from] = append(polls[from], w)
		} else {
			clients = append(clients, w)
		}
	}
	for _, same := range polls {
		clients = append(clients, withoutSuccessor(same)...)
	}
	return clients
}

// withoutSuccessor are those that wait, and those that got a response and have no successor.
func withoutSuccessor(polls []Listening) (last []Listening) {
	slices.SortFunc(polls, func(a, b Listening) int {
		return cmp.Or(cmp.Compare(b.Span.Began, a.Span.Began), cmp.Compare(b.Span.Ended, a.Span.Ended))
	})
	var ended []int // places in polls
	for i, p := range polls {
		if p.Span.Ended > 0 {
			ended = append(ended, i)
		} else {
			last = append(last, p)
		}
	}
	slices.SortStableFunc(ended, func(a, b int) int { return cmp.Compare(polls[b].Span.Ended, polls[a].Span.Ended) })
	var open []Listening
	expectBack := func(p Listening) {
		if !p.Span.Left {
			open = append(open, p)
		}
	}
	for at, p := range polls {
		// Comparing places keeps a poll that took no time from being its own successor.
		for ; len(ended) > 0 && ended[0] < at && polls[ended[0]].Span.Ended >= p.Span.Began; ended = ended[1:] {
			expectBack(polls[ended[0]])
		}
		if len(open) > 0 {
			i := predecessor(open, p)
			open = slices.Delete(open, i, i+1)
		}
	}
	for _, at := range ended {
		expectBack(polls[at])
	}
	return append(last, open...)
}

// predecessor is the index of the poll that ended last on the node of p, or else on any.
func predecessor(ended []Listening, p Listening) int {
	for i, candidate := range slices.Backward(ended) {
		if candidate.Node == p.Node {
			return i
		}
	}
	return len(ended) - 1
}
