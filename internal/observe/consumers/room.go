package consumers

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A search for room visits every consumer, so it frees one of roomParts parts of the Memory.
	roomParts = 16
	// roomPause follows a search that has found too little.
	roomPause = time.Second
)

// room lets the consumers that block no wait give way to new ones.
type room struct {
	mu         sync.Mutex
	nextSearch atomic.Int64
	// gaveWay is the end of the newest consumer that had to go although it was still to be named.
	gaveWay atomic.Int64
}

// paused reports whether the next search has to wait. Until then a new spare consumer could not give way, and gets no room.
func (r *room) paused() bool { return time.Now().UnixNano() < r.nextSearch.Load() }

// spare reports whether a memo blocks no wait. The closings have a gRPC client's for as long as it does.
func (r *memo) spare(oldest int64) bool { return r.Closed || r.forgotten(oldest) }

func (m *Memory) full() bool { return m.bytes.Load() >= m.maxBytes }

// makeRoom drops spare consumers if the Memory is full: those that nobody would name, and then the oldest.
// The caller must hold no lock of the Memory.
func (m *Memory) makeRoom() {
	if !m.names || !m.full() || m.room.paused() {
		return
	}
	m.room.mu.Lock()
	defer m.room.mu.Unlock()
	if !m.full() || m.room.paused() {
		return
	}
	oldest := m.oldest()
	wanted := int(m.maxBytes/roomParts/entryBytes) + 1
	var ends []int64
	m.eachMemo(func(r *memo, _ *sync.Mutex) {
		switch {
		case !r.spare(oldest):
		case r.unexplained(oldest):
			ends = append(ends, r.ended())
		default:
			wanted--
		}
	})
	if len(ends) < wanted {
		m.room.nextSearch.Store(time.Now().Add(roomPause).UnixNano())
	}
	slices.Sort(ends)
	ends = ends[:min(max(wanted, 0), len(ends))]
	var newest int64
	if len(ends) > 0 {
		newest = ends[len(ends)-1]
		m.room.note(newest)
	}
	older, _ := slices.BinarySearch(ends, newest)
	ties := len(ends) - older
	m.drop(func(r *memo) bool {
		switch {
		case !r.spare(oldest):
			return false
		case !r.unexplained(oldest), r.ended() < newest:
			return true
		case r.ended() == newest && ties > 0:
			ties--
			return true
		}
		return false
	})
}

// note records that a consumer with that end will not be named.
func (r *room) note(ended int64) {
	for {
		known := r.gaveWay.Load()
		if known >= ended || r.gaveWay.CompareAndSwap(known, ended) {
			return
		}
	}
}

// keepSpare makes an entry for a consumer that is only to be named.
func (m *Memory) keepSpare(c Consumer, seen int64) {
	m.makeRoom()
	s := m.shardOf(c.Service)
	key := c.hash()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.services[c.Service][key] != nil {
		return
	}
	var e *entry
	if !m.room.paused() {
		e = m.add(s, &c.Identity, key)
	}
	if e == nil {
		m.room.note(seen)
		return
	}
	c.Identity = e.Identity
	e.memo = memo{Consumer: c, seen: seen}
}
