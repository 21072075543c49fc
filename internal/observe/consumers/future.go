package consumers

import (
	"math"
	"sync/atomic"
	"time"
)

// DropFuture forgets what is dated in the future. After the clock has been set back, that would hold up waits until its date.
func (m *Memory) DropFuture() {
	now := time.Now().UnixNano()
	m.drop(func(r *memo) bool { return r.ended() > now })
	for i := range m.dropped {
		atMost(&m.dropped[i], now)
	}
	atMost(&m.room.gaveWay, now)
	atMost(&m.room.nextSearch, now)
	m.watches.mu.Lock()
	m.watches.dropped = min(m.watches.dropped, now)
	m.watches.mu.Unlock()
	if m.denials == nil {
		return
	}
	m.denials.DropFuture()
	m.deregistrations.DropFuture()
	m.closings.sweep(math.MaxInt64)
	m.closings.mu.Lock()
	m.closings.dropped = min(m.closings.dropped, now)
	m.closings.mu.Unlock()
}

func atMost(date *atomic.Int64, limit int64) { date.Store(min(date.Load(), limit)) }
