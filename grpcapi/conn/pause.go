package conn

import (
	"sync"
	"time"
)

// longPause is the shortest pause of this process after which clients may have given up on it.
// Their health checks and calls time out after 3 s.
const longPause = 2 * time.Second

// pauses notices that this process did not run, from the gaps between the table's sweeps.
type pauses struct {
	mu      sync.Mutex
	due     time.Time // of the next sweep; zero before the first
	resumed time.Time // the end of the last long pause
}

// swept records a sweep and when the next is due.
func (p *pauses) swept(now, next time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notice(now)
	p.due = next
}

func (p *pauses) resumedAt(now time.Time) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notice(now) // the sweeper need not be the first goroutine to run after a pause
	return p.resumed
}

// notice needs mu.
func (p *pauses) notice(now time.Time) {
	if !p.due.IsZero() && now.Sub(p.due) > longPause {
		p.resumed, p.due = now, now
	}
}

// Resumed is when this process last went on after a long pause, the zero time if it had none.
func (t *Table) Resumed() time.Time { return t.pauses.resumedAt(time.Now()) }
