package consumers

import (
	"hash/maphash"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// DefaultBytes is the usual bound of a Memory.
	DefaultBytes = 64 << 20
	// entryBytes and serviceBytes are the cost of a consumer and of a service, without their texts.
	entryBytes, serviceBytes = 528, 384
	// maxText and maxClusters bound the texts that clients choose.
	maxText, maxClusters = 128, 1 << 10

	shards, dropSlots = 32, 1 << 10
)

// Memory remembers the consumers that have no open gRPC subscription at this node: pollers, watches, and clients that
// the node has disconnected or refused. All methods are safe for concurrent use, and those that record do nothing on nil.
type Memory struct {
	keep     time.Duration
	maxBytes int64
	// names says that it keeps the consumers that have vanished.
	names bool
	room  room

	bytes   atomic.Int64
	shards  [shards]shard
	watches watches
	// These have bounds of their own, and are empty or nil in each other.
	closings                 closings
	denials, deregistrations *Memory
	// dropped has, by the hash of a service, when one of its consumers last found no room.
	dropped [dropSlots]atomic.Int64
}

type shard struct {
	mu       sync.Mutex
	services map[registry.ServiceKey]map[uint64]*entry
}

type entry struct {
	memo
	turnedAway int64
}

// Link keeps entries for as long as a connection lasts. Its zero value is that of an open connection.
type Link struct{ ended atomic.Int64 }

// End says that the connection has ended. Unless its client stays, the entries are forgotten at once. It does nothing on nil.
func (l *Link) End(stays bool) {
	if l != nil && stays {
		l.ended.Store(time.Now().UnixNano())
	} else if l != nil {
		l.ended.Store(1)
	}
}

var seed = maphash.MakeSeed()

// NewMemory makes a Memory in which a consumer counts for keep, and which takes no new ones beyond maxBytes. Vanished
// consumers share that room. Closed connections take up to a quarter of it in addition.
func NewMemory(keep time.Duration, maxBytes int64) *Memory {
	return &Memory{
		keep: keep, maxBytes: maxBytes, names: true, closings: closings{maxBytes: maxBytes / 4},
		denials: &Memory{keep: keep, maxBytes: denialBytes}, deregistrations: &Memory{keep: keep, maxBytes: deregistrationBytes},
	}
}

// Read records that a poller was sent a list.
func (m *Memory) Read(id Identity, l List) {
	if e, s := m.lock(&id, true); e != nil {
		defer s.mu.Unlock()
		if e.Polled, e.Holds = e.Holds.At, (Sighting{l, e.seen}); e.Why == Refused || e.Why == "" {
			e.Why = awaited(id.Protocol)
		}
	}
}

// Reread is Read for a client that is known by a subscription. It only updates what its earlier polls have left.
func (m *Memory) Reread(id Identity, l List) {
	if e, s := m.lock(&id, false); e != nil {
		defer s.mu.Unlock()
		e.Heard = time.Now().UnixNano()
		e.Polled, e.Holds = e.Holds.At, Sighting{l, e.Heard}
	}
}

// EndPolls is Read for a poller that is known by a subscription from now on. Other nodes may have served its polls, so
// this leaves an entry that outlasts theirs, and by which Merge drops them.
func (m *Memory) EndPolls(id Identity, l List) {
	if e, s := m.lock(&id, true); e != nil {
		defer s.mu.Unlock()
		e.Polled, e.Holds = e.Holds.At, Sighting{l, e.seen}
		e.Why, e.PollsEnded = awaited(id.Protocol), true
	}
}

// MarkNative records that a poller is rollcall's own client.
func (m *Memory) MarkNative(id Identity) {
	if e, s := m.lock(&id, false); e != nil {
		defer s.mu.Unlock()
		e.Native = true
	}
}

func awaited(p Protocol) Reason {
	if p == UDP {
		return Unacknowledged
	}
	return PollDue
}

// Acknowledged records that a poller has acknowledged a push.
func (m *Memory) Acknowledged(id Identity, l List) {
	if e, s := m.lock(&id, false); e != nil {
		defer s.mu.Unlock()
		e.Heard = time.Now().UnixNano()
		e.Pushed, e.Why = Sighting{l, e.Heard}, Unacknowledged
	}
}

// Missed records why a poller did not get a list. Only a refused poll shows that it is still there.
func (m *Memory) Missed(id Identity, why Reason) {
	if e, s := m.lock(&id, why == Refused); e != nil {
		defer s.mu.Unlock()
		e.Why = why
	}
}

// A poller that asks again within this span has had no list from the other nodes either: Java 1.x then retries after
// 2 s, and otherwise polls every 10 s, or every 3 s without pushes. Its attempts of one round follow each other at once.
const retryFrom, retryUntil = 900 * time.Millisecond, 2900 * time.Millisecond

// TurnAway reports whether a poller can do without this node's list: it has had one, and does not show that it gets none elsewhere.
func (m *Memory) TurnAway(id Identity) bool {
	e, s := m.lock(&id, false)
	if e == nil {
		return false
	}
	defer s.mu.Unlock()
	now := time.Now().UnixNano()
	if since := time.Duration(now - e.turnedAway); e.Holds.At == 0 || since > retryFrom && since < retryUntil {
		return false
	}
	e.turnedAway = now
	return true
}

// Left records a gRPC subscription that has ended or was refused, although its client wants it. A link, unless nil, keeps
// it in place of the usual time.
func (m *Memory) Left(c Consumer, link *Link) {
	if e, s := m.lock(&c.Identity, true); e != nil {
		defer s.mu.Unlock()
		c.Identity = e.Identity
		if e.Lacks != 0 && c.Why == Refused {
			c.Lacks = e.Lacks
		}
		e.Consumer, e.link = c, link
	}
}

// Prolong starts the time of the disconnected gRPC clients with a slow redo anew, up to three times its length in all. A node
// calls it when it or another sends its clients away, since those of the last time may not have been able to subscribe again.
func (m *Memory) Prolong() {
	if m == nil {
		return
	}
	oldest, now := m.oldest(), time.Now().UnixNano()
	for i := range m.shards {
		m.shards[i].prolong(oldest, now)
	}
}

func (s *shard) prolong(oldest, now int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	const slowRedo = 8 * time.Second // the shortest time between two calls
	for _, entries := range s.services {
		for _, e := range entries {
			if e.Protocol == GRPC && e.Why == Disconnected && !e.spare(oldest) && now-e.Left < 2*(now-oldest) && sdk.Of(e.Agent).Redo > slowRedo {
				e.seen = now
			}
		}
	}
}

// Forget drops what Left has recorded.
func (m *Memory) Forget(id Identity) {
	if e, s := m.lock(&id, false); e != nil {
		defer s.mu.Unlock()
		e.seen, e.link, e.Lacks = 0, nil, 0
		e.loaded = false
	}
}

// lock returns a consumer's entry with its shard locked, or nil. With present, it creates the entry and starts its time anew.
func (m *Memory) lock(id *Identity, present bool) (*entry, *shard) {
	if m == nil {
		return nil, nil
	}
	if present {
		m.makeRoom()
	}
	slot, key := maphash.Comparable(seed, id.Service), id.hash()
	s := &m.shards[slot%shards]
	s.mu.Lock()
	e := s.services[id.Service][key]
	if e == nil && present {
		if e = m.add(s, id, key); e == nil {
			m.dropped[slot%dropSlots].Store(time.Now().UnixNano())
		}
	}
	if e == nil {
		s.mu.Unlock()
		return nil, nil
	}
	if present {
		if e.forgotten(m.oldest() - lapse) { // it was kept only to be named
			e.memo = memo{Consumer: Consumer{Identity: e.Identity}}
		}
		e.asked(m.keep)
	}
	return e, s
}

// asked notes a request. A pause longer than keep is no interval, but a new start.
func (e *entry) asked(keep time.Duration) {
	e.seen = time.Now().UnixNano()
	if time.Duration(e.seen-e.quietSince()) > keep {
		e.Requests = Requests{}
		e.First = e.seen
	}
	e.renew()
	e.Sent = 0
	e.Heard, e.PollsEnded = e.seen, false
	e.Requests.add(e.seen)
}

// hash stands for an identity within its service.
func (id *Identity) hash() uint64 {
	const odd = 0x9e3779b97f4a7c15
	h := maphash.Comparable(seed, id.Addr)
	for _, text := range [...]string{string(id.Protocol), id.Clusters, id.Agent, id.App, id.Connection} {
		if h *= odd; text != "" {
			h ^= maphash.String(seed, text)
		}
	}
	return h
}

// add needs the shard's lock. It returns nil if there is no room.
func (m *Memory) add(s *shard, id *Identity, key uint64) *entry {
	if m.full() {
		return nil
	}
	e := new(entry)
	e.Identity = id.clone()
	entries := s.services[id.Service]
	if entries == nil {
		if s.services == nil {
			s.services = map[registry.ServiceKey]map[uint64]*entry{}
		}
		entries = map[uint64]*entry{}
		s.services[e.Service] = entries
		m.bytes.Add(serviceSize(e.Service))
	}
	entries[key] = e
	m.bytes.Add(e.size())
	return e
}

// clone has texts of its own, since those of a request share its memory.
func (id Identity) clone() Identity {
	own := func(text string, limit int) string {
		return strings.Clone(strings.ToValidUTF8(text[:min(len(text), limit)], "?"))
	}
	id.Service = registry.ServiceKey{Namespace: strings.Clone(id.Service.Namespace), Grouped: strings.Clone(id.Service.Grouped)}
	id.Clusters, id.Agent, id.App = own(id.Clusters, maxClusters), own(id.Agent, maxText), own(id.App, maxText)
	return id
}

func serviceSize(k registry.ServiceKey) int64 {
	return int64(serviceBytes + len(k.Namespace) + len(k.Grouped))
}

func (id *Identity) size() int64 {
	texts := len(id.Service.Namespace) + len(id.Service.Grouped) + len(id.Clusters) + len(id.Agent) + len(id.App) + len(id.ClientIP) + len(id.Connection)
	return int64(entryBytes + texts + texts/8)
}

// Each calls visit for each consumer that a query selects; visit must not block or call the Memory. complete is false if
// one of them may have found no room.
func (m *Memory) Each(q *Query, visit func(Consumer)) (complete bool) {
	oldest := m.oldest()
	complete = m.watches.each(q, oldest, visit)
	if q.LackingSince != 0 {
		return complete
	}
	scan := func(entries map[uint64]*entry) {
		for _, e := range entries {
			if !e.spare(oldest) && (q.Connection == "" || q.Connection == e.Connection) {
				visit(e.Consumer)
			}
		}
	}
	for _, k := range q.Services {
		slot := maphash.Comparable(seed, k)
		s := &m.shards[slot%shards]
		s.mu.Lock()
		scan(s.services[k])
		s.mu.Unlock()
		complete = complete && m.dropped[slot%dropSlots].Load() <= oldest
	}
	if len(q.Services) > 0 {
		return complete
	}
	for i := range m.shards {
		s := &m.shards[i]
		s.mu.Lock()
		for k, entries := range s.services {
			if q.Wants(k) {
				scan(entries)
			}
		}
		s.mu.Unlock()
	}
	for i := range m.dropped {
		complete = complete && m.dropped[i].Load() <= oldest
	}
	return complete
}

// oldest is the time up to which consumers are forgotten.
func (m *Memory) oldest() int64 { return time.Now().Add(-m.keep).UnixNano() }

// Bytes is the memory that the consumers take.
func (m *Memory) Bytes() int64 { return m.bytes.Load() + m.closings.size() }

// Sweep frees the memory of the consumers that are forgotten, and not to be named.
func (m *Memory) Sweep() {
	oldest := m.oldest()
	m.drop(func(r *memo) bool {
		named := m.names && r.unexplained(oldest)
		return r.forgotten(oldest) && !r.lapsed(oldest) && !named
	})
	if m.denials != nil {
		m.denials.Sweep()
		m.deregistrations.Sweep()
		m.closings.sweep(oldest)
	}
}

// drop removes the consumers without an open connection that a function selects.
func (m *Memory) drop(selected func(*memo) bool) {
	m.bytes.Add(-m.watches.drop(selected))
	for i := range m.shards {
		m.bytes.Add(-m.shards[i].drop(selected))
	}
}

func (s *shard) drop(selected func(*memo) bool) (freed int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, entries := range s.services {
		before := len(entries)
		for key, e := range entries {
			if selected(&e.memo) {
				freed += e.size()
				delete(entries, key)
			}
		}
		if len(entries) == 0 {
			freed += serviceSize(k)
			delete(s.services, k)
		} else if len(entries) < before/2 { // a map keeps the room that it had
			s.services[k] = maps.Collect(maps.All(entries))
		}
	}
	return freed
}
