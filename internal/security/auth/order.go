package auth

import (
	"context"
	"math"
	"time"
)

// next is who has the next turn, nil when nobody may.
func (t *turns) next() *waiter {
	now, inTurn := t.now(), t.taken%2 == 1
	var best *waiter
	var least int
	for _, w := range t.waiting {
		wait, count := t.failed.of(w.caller, now)
		if wait > 0 {
			continue
		}
		if best == nil || inTurn && t.before(w, count, best, least) || !inTurn && count <= least {
			best, least = w, count
		}
	}
	return best
}

// before tells whether w is before another when the addresses have their turns: its
// address is, or at the same address it failed less often. Of two equal ones the older is.
func (t *turns) before(w *waiter, count int, other *waiter, least int) bool {
	mine, others := t.lines[w.address].place, t.lines[other.address].place
	return mine < others || mine == others && count < least
}

// worst is who goes when the line is full: who failed most often, then who has most others
// waiting at the same address, then the oldest.
func (t *turns) worst() *waiter {
	now := t.now()
	var worst *waiter
	var most, crowd int
	for _, w := range t.waiting {
		_, count := t.failed.of(w.caller, now)
		waiters := t.lines[w.address].waiters
		if worst == nil || count > most || count == most && waiters > crowd {
			worst, most, crowd = w, count, waiters
		}
	}
	return worst
}

const (
	// freeFlood are the wrong passwords of all callers together that are answered at once;
	// floodEnds of them are forgotten a second. Each further one makes wrong answers
	// perFlood later, up to longestHold, and so does a line of more than freeWaiting at once:
	// who guesses from everywhere has to wait for the answer before the next guess, and
	// right passwords find a short line meanwhile.
	freeFlood   = 20
	floodEnds   = 4
	perFlood    = 100 * time.Millisecond
	freeWaiting = 8
	longestHold = 20 * time.Second
	// maxHeld bounds the answers that are held back.
	maxHeld = 4_096
)

// flood counts wrong passwords of all callers together, as a level that falls by itself.
type flood struct {
	level  float64
	at     time.Time
	held   int
	spread float64 // 0 to 1
}

func (f *flood) add(now time.Time) {
	fallen := now.Sub(f.at).Seconds() * floodEnds
	f.level = min(max(f.level-fallen, 0)+1, freeFlood+float64(longestHold/perFlood))
	f.at = now
}

// hold is how long a wrong answer that was just added is held back. Answers that are held
// longest are spread over half of that, or all who came together would come again together.
func (f *flood) hold(waiting int) time.Duration {
	wait := max(f.level-freeFlood, 0) * float64(perFlood)
	if waiting > freeWaiting {
		wait = float64(longestHold)
	}
	f.spread = math.Mod(f.spread+math.Phi-1, 1) // steps that fill 0 to 1 evenly, however many
	return time.Duration(wait * (1 - f.spread/2))
}

// hold waits before a wrong password is answered while there are many of them. Nobody's
// turn waits for it.
func (t *turns) hold(ctx context.Context) {
	t.mu.Lock()
	wait := t.flood.hold(len(t.waiting))
	if wait == 0 || t.flood.held == maxHeld {
		t.mu.Unlock()
		return
	}
	t.flood.held++
	t.mu.Unlock()
	timer := time.NewTimer(wait)
	select {
	case <-timer.C:
	case <-ctx.Done():
		timer.Stop()
	}
	t.mu.Lock()
	t.flood.held--
	t.mu.Unlock()
}
