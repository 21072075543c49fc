package transport

import (
	"net/netip"
	"slices"
	"sync"
	"time"
)

// startsPerReturn is how many turns of a storm may go to starts for each that goes to a returning client.
const startsPerReturn = 3

// line holds the connections that wait for their turn; the Listener's limit bounds it. It is safe for concurrent use.
type line struct {
	mu sync.Mutex
	// Each is in the order of arrival. A storm moves connections from unsorted to the other two.
	unsorted, returning, starting []*Socket
	startsInARow                  int
}

func (l *line) queues() [3]*[]*Socket { return [...]*[]*Socket{&l.unsorted, &l.returning, &l.starting} }

func (l *line) add(s *Socket) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unsorted = append(l.unsorted, s)
}

func (l *line) len() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.unsorted) + len(l.returning) + len(l.starting)
}

// oldest is the queue whose first connection has waited longest, nil if all are empty. It needs mu.
func (l *line) oldest() (oldest *[]*Socket) {
	for _, q := range l.queues() {
		if len(*q) > 0 && (oldest == nil || (*q)[0].arrived.Before((*oldest)[0].arrived)) {
			oldest = q
		}
	}
	return oldest
}

// longestWait is 0 if nobody waits.
func (l *line) longestWait(now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if q := l.oldest(); q != nil {
		return now.Sub((*q)[0].arrived)
	}
	return 0
}

// takeOldest removes the connection that has waited longest, if that arrived by a time; else it returns nil.
func (l *line) takeOldest(by time.Time) *Socket {
	l.mu.Lock()
	defer l.mu.Unlock()
	q := l.oldest()
	if q == nil || (*q)[0].arrived.After(by) {
		return nil
	}
	s := (*q)[0]
	(*q)[0], *q = nil, (*q)[1:]
	return s
}

// takeInStorm removes the next connection of a storm, or returns nil.
//
// One from a publisher's address is a client that returns, and tries until it gets in. Any other may be a
// start, which has three or four attempts. Starts get most turns, but not all, so that many of them
// cannot keep the publishers out. Of each kind the newest goes first: its client will wait longest for the response.
func (l *line) takeInStorm(publishers map[netip.Addr]bool) *Socket {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.unsorted {
		if publishers[(&Peer{Addr: s.Conn.RemoteAddr()}).AddrPort().Addr()] {
			l.returning = append(l.returning, s)
		} else {
			l.starting = append(l.starting, s)
		}
	}
	l.unsorted = nil
	q := &l.starting
	if l.startsInARow++; len(l.starting) == 0 || len(l.returning) > 0 && l.startsInARow > startsPerReturn {
		q, l.startsInARow = &l.returning, 0
	}
	last := len(*q) - 1
	if last < 0 {
		return nil
	}
	s := (*q)[last]
	*q = slices.Delete(*q, last, last+1)
	return s
}
