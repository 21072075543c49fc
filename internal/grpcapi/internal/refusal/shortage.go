package refusal

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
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
	// A client with a slow redo subscribes only from its timer, also after a reconnect. So it moves shortly before that
	// runs again: from moveFrom to moveUntil before. A refusal less than redoEarly before belongs to that next run.
	moveFrom, moveUntil, redoEarly = 12 * time.Second, 6 * time.Second, 2 * time.Second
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
	s, period := &l.shortage, sdk.Unknown.Redo
	if l.SDK().SlowRedo {
		period = l.SDK().Redo
	}
	if s.last = time.Now(); s.last.Sub(s.since) >= period-redoEarly {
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
	switch traits := l.SDK(); {
	case traits.RedoesInRounds:
		return (last >= settle || first >= goPatience) && l.rounds.idle(now)
	case traits.SlowRedo:
		return first >= traits.Redo-moveFrom && first < traits.Redo-moveUntil
	}
	return first >= settle && last < javaSilence
}
