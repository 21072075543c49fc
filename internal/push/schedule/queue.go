package schedule

import (
	"container/heap"
	"time"
)

// notQueued is the place of a topic that is not in the queue.
const notQueued = -1

// dueQueue is a min-heap of topics by the time at which they may be delivered.
type dueQueue []*Topic

func (q dueQueue) Len() int           { return len(q) }
func (q dueQueue) Less(i, j int) bool { return q[i].due.Before(q[j].due) }
func (q dueQueue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].at, q[j].at = i, j
}

// Push is heap.Interface's.
func (q *dueQueue) Push(x any) {
	t := x.(*Topic)
	t.at = len(*q)
	*q = append(*q, t)
}

// Pop is heap.Interface's.
func (q *dueQueue) Pop() any {
	last := (*q)[len(*q)-1]
	(*q)[len(*q)-1] = nil
	*q = (*q)[:len(*q)-1]
	last.at = notQueued
	return last
}

// enqueue needs mu.
func (s *Schedule) enqueue(t *Topic, due time.Time) {
	t.due = due
	heap.Push(&s.queue, t)
	if t.at == 0 {
		s.kick()
	}
}

// next takes the first topic that is due out of the queue, or tells how long to wait. While
// the node has not caught up, all stay.
func (s *Schedule) next(current bool) (*Topic, time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queue) == 0 {
		return nil, time.Hour
	}
	if wait := time.Until(s.queue[0].due); wait > 0 {
		return nil, wait
	}
	if !current {
		return nil, heldBack
	}
	t := heap.Pop(&s.queue).(*Topic)
	t.sending = true
	return t, 0
}

// kick wakes the queue.
func (s *Schedule) kick() {
	select {
	case s.wakeCh <- struct{}{}:
	default:
	}
}
