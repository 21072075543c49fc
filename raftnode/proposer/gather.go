package proposer

import (
	"time"
)

const (
	// gatherFrom is the smallest batch that is worth a wait.
	gatherFrom = 8
	// gatherFactor bounds the wait by a multiple of what the last batch took.
	gatherFactor = 4
)

// gathering is group commit: after a busy batch, the next one waits until as many commands have
// arrived as were answered. A batch costs a sync and several messages on every node however little
// it holds, and callers that once split into several batches would stay split. A quiet queue never
// waits. The queue's lock guards it.
type gathering struct {
	expected int         // answers that no arrival has made up for
	timer    *time.Timer // ends the wait; nil before the first
}

func (g *gathering) answered(n int) { g.expected += n }
func (g *gathering) arrived(n int)  { g.expected = max(0, g.expected-n) }
func (g *gathering) over() bool     { return g.expected == 0 }

func (g *gathering) stop() {
	g.expected = 0
	if g.timer != nil {
		g.timer.Stop()
	}
}

// gather begins the wait after a batch that took so long. The lock is held.
func (q *Queue) gather(took time.Duration) {
	g, wait := &q.gathering, min(gatherFactor*took, q.limits.Gather)
	switch {
	case g.over() || wait <= 0 || q.waitingLocked()+g.expected < gatherFrom:
		g.stop()
	case g.timer == nil:
		g.timer = time.AfterFunc(wait, q.stopGathering)
	default:
		g.timer.Reset(wait)
	}
}

func (q *Queue) stopGathering() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.gathering.stop()
	q.signal()
}
