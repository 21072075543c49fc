package consumers

import (
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// subscriptionBytes is the cost of a Subscription without its texts.
const subscriptionBytes = 96

// Subscription is what a connection held of one service when it was closed.
type Subscription struct {
	Subject
	Holds List
	Sent  uint64
}

// closings are the connections that their clients have lately closed, the oldest first. A node cannot tell an exit from a
// connection that a proxy has dropped. Most are exits, so they have a bound of their own and never take the room of a poller.
type closings struct {
	mu       sync.Mutex
	list     []*closing
	bytes    int64
	maxBytes int64
	dropped  int64 // when the newest of those that had to give way was closed
}

// closing is immutable.
type closing struct {
	client        Consumer
	subscriptions []Subscription // sorted by service
	bytes         int64
	seen          int64 // from when on it is kept
	loaded        bool  // from the last run
}

// Closed records a gRPC connection that has ended at its client's side. It takes over the slice.
func (m *Memory) Closed(client Consumer, subscriptions []Subscription) {
	if m == nil || len(subscriptions) == 0 {
		return
	}
	client.Why, client.Closed, client.Left = Disconnected, true, time.Now().UnixNano()
	slices.SortFunc(subscriptions, func(a, b Subscription) int { return a.Service.Compare(b.Service) })
	m.closings.add(&closing{client: client, subscriptions: subscriptions, seen: client.Left})
	if client.Reset && !client.Exited {
		for _, s := range subscriptions {
			m.keepSpare(s.of(client), client.Left)
		}
	}
}

// of is the subscription as a consumer.
func (s Subscription) of(client Consumer) Consumer {
	client.Service = s.Service
	client.Clusters = s.Clusters
	client.Holds.List = s.Holds
	client.Sent = s.Sent
	return client
}

func (cs *closings) add(one *closing) {
	one.bytes = one.client.size()
	for _, s := range one.subscriptions {
		one.bytes += int64(subscriptionBytes + len(s.Service.Namespace) + len(s.Service.Grouped) + len(s.Clusters))
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.list, cs.bytes = append(cs.list, one), cs.bytes+one.bytes
	for cs.bytes > cs.maxBytes {
		cs.dropped = cs.list[0].seen
		cs.dropOldest()
	}
}

// dropOldest needs mu.
func (cs *closings) dropOldest() {
	cs.bytes -= cs.list[0].bytes
	cs.list[0] = nil
	cs.list = cs.list[1:]
}

func (cs *closings) sweep(oldest int64) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for len(cs.list) > 0 && cs.list[0].seen <= oldest {
		cs.dropOldest()
	}
}

func (cs *closings) size() int64 {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return cs.bytes
}

// EachClosed is Each for the subscriptions that Closed has recorded, the newest first, and then for the closed watches.
func (m *Memory) EachClosed(q *Query, visit func(Consumer)) (complete bool) {
	cs, oldest := &m.closings, m.oldest()
	cs.mu.Lock()
	list, complete := slices.Clone(cs.list), cs.dropped <= oldest
	cs.mu.Unlock()
	for _, one := range slices.Backward(list) {
		if one.seen > oldest && q.Connection == "" {
			one.report(q, visit)
		}
	}
	m.watches.eachLeft(q, func(w *Watcher) bool { return w.Closed && !w.forgotten(oldest) }, (*memo).consumer, visit)
	return complete
}

func (one *closing) report(q *Query, visit func(Consumer)) {
	rest := one.subscriptions
	if len(q.Services) > 0 {
		from, _ := slices.BinarySearchFunc(rest, q.Services[0], func(s Subscription, k registry.ServiceKey) int { return s.Service.Compare(k) })
		rest = rest[from:]
	}
	for _, s := range rest {
		if len(q.Services) > 0 && s.Service.Compare(q.Services[len(q.Services)-1]) > 0 {
			return
		}
		if q.Wants(s.Service) {
			visit(s.of(one.client))
		}
	}
}
