package refusal

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

const (
	// maxShortage bounds what a client counts as lacking, since Java is refused the same subscriptions again and again.
	maxShortage = 64 << 10
	// settle lets a round of subscriptions end before its client moves.
	settle = time.Second
	// goPatience ends that wait for a Go client whose application keeps looking up a service that the SDK does not cache.
	goPatience = 5 * time.Second
	// javaSilence is the time without a refusal after which a client that repeats every 3 s has all it wants.
	javaSilence = 5 * time.Second
	// The Python SDK subscribes only from a timer of 30 s, also after a reconnect. It moves between pythonFrom and pythonUntil
	// after the first refusal of one round, and thus shortly before the next. A refusal after pythonPeriod begins that one.
	pythonFrom, pythonUntil, pythonPeriod = 18 * time.Second, 24 * time.Second, 28 * time.Second
)

// shortage is the subscription memory that a client was refused.
type shortage struct {
	bytes       int64
	since, last time.Time
}

// Short notes that a subscription of some bytes found no memory.
func (l *Ledger) Short(bytes int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := &l.shortage
	if s.last = time.Now(); s.last.Sub(s.since) >= pythonPeriod {
		s.since = s.last
	}
	s.bytes = min(s.bytes+bytes, maxShortage)
}

// Needs is the room, in bytes, with which another node would serve the client better. It is 0 if the client lacks no
// subscription memory, or if this is a bad moment for it to move.
func (l *Ledger) Needs(now time.Time) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.shortage.bytes == 0 || !l.mayMove(now) {
		return 0
	}
	return max(l.conn.Held()+l.shortage.bytes-inflight.Free, 1)
}

// mayMove needs mu.
func (l *Ledger) mayMove(now time.Time) bool {
	first, last := now.Sub(l.shortage.since), now.Sub(l.shortage.last)
	switch l.SDK() {
	case Go:
		return (last >= settle || first >= goPatience) && l.rounds.idle(now)
	case Python:
		return first >= pythonFrom && first < pythonUntil
	}
	return first >= settle && last < javaSilence
}
