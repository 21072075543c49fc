package consumers

import (
	"hash/maphash"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// NamedFor is how long waits name a consumer that has vanished, after they have stopped waiting for it.
const NamedFor = time.Hour

// longestSilence is for how long Linux sends again on a connection before it gives up. A node may learn that late
// that a watch's client has moved on.
const longestSilence = 16 * time.Minute

// memo is what a Memory keeps of one consumer. It goes through these stages:
//
//   - Waits count on it until the Memory's time has passed without a sign of life.
//   - It has then vanished, and waits name it for NamedFor. Its room goes to any consumer that needs it.
//   - A review can account for it in either stage, and it is then never named.
//
// The lock of its table guards it.
type memo struct {
	Consumer
	seen        int64 // from when on it is kept
	link        *Link
	exits       *[]Consumer // of its kin, while reviews cannot decide
	reviewAt    int64       // 0 before the first review
	accounted   bool        // it has exited or come back
	loaded      bool        // from the last run
	endedByStop bool        // it is a watch that a planned stop of this node has ended
}

// forgotten reports whether waits no longer count on the consumer.
func (r *memo) forgotten(oldest int64) bool {
	ended := r.ended()
	return ended != stillLinked && ended <= oldest
}

// stillLinked is the end of a memo whose Link is open.
const stillLinked = -1

// ended is from when on the memo's time runs.
func (r *memo) ended() int64 {
	if r.link == nil {
		return r.seen
	}
	if ended := r.link.ended.Load(); ended != 0 {
		return ended
	}
	return stillLinked
}

// unexplained reports whether the consumer is to be named, now or when it is forgotten.
func (r *memo) unexplained(oldest int64) bool {
	return !r.accounted && !r.Exited && r.ended() > oldest-int64(NamedFor)
}

func (r *memo) vanished(oldest int64) bool { return r.forgotten(oldest) && r.unexplained(oldest) }

// renew undoes the reviews of a consumer that has shown up again.
func (r *memo) renew() {
	r.reviewAt = 0
	r.accounted = false
	r.exits = nil
	r.Sought = 0
}

func (r *memo) consumer() Consumer { return r.Consumer }

// asVanished is the consumer as EachVanished reports it.
func (r *memo) asVanished() Consumer {
	c := r.Consumer
	c.Left = c.lastSeen()
	// A watch's client sends nothing after its request, so it may have left long before the node noticed.
	// A watch that a planned stop has ended is taken to have been alive until then.
	if c.Protocol == Watch && !r.endedByStop {
		c.Heard = max(c.Opened, c.Left-int64(longestSilence))
	}
	return c
}

// lastSeen is when a consumer left, or when a poller last asked.
func (c *Consumer) lastSeen() int64 { return max(c.Left, c.Requests[0]) }

// EachVanished is Each for the consumers that waits no longer count on, and that are not known to have exited or come back.
// It adds the orderly exits that may stand for one of them. The query must have Services. complete is false if one has had to give up its room within NamedFor.
func (m *Memory) EachVanished(q *Query, visit func(Consumer)) (complete bool) {
	oldest := m.oldest()
	m.watches.eachLeft(q, func(w *Watcher) bool { return w.vanished(oldest) }, (*memo).asVanished, visit)
	added := seenExits{}
	for _, k := range q.Services {
		s := m.shardOf(k)
		s.mu.Lock()
		for _, e := range s.services[k] {
			if !e.vanished(oldest) {
				continue
			}
			visit(e.asVanished())
			for _, exited := range added.unseen(e.exits) {
				visit(exited)
			}
		}
		s.mu.Unlock()
	}
	return m.room.gaveWay.Load() <= oldest-int64(NamedFor)
}

func (m *Memory) shardOf(k registry.ServiceKey) *shard {
	return &m.shards[maphash.Comparable(seed, k)%shards]
}

// eachMemo calls visit for all consumers that have no open connection, under the lock that it passes.
func (m *Memory) eachMemo(visit func(*memo, *sync.Mutex)) {
	for i := range m.shards {
		s := &m.shards[i]
		s.mu.Lock()
		for _, entries := range s.services {
			for _, e := range entries {
				visit(&e.memo, &s.mu)
			}
		}
		s.mu.Unlock()
	}
	ws := &m.watches
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.left {
		visit(&w.memo, &ws.mu)
	}
}
