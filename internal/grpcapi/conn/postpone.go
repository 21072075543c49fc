package conn

import (
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/coalesce"
)

const (
	// A busy node keeps new instances from a subscriber for postponeEach times the connections that wait,
	// within these bounds. Otherwise the pushes of a very large fleet would again take most of its CPU.
	postponeEach, minPostpone, maxPostpone = 5 * time.Millisecond, 5 * time.Second, 10 * time.Second
	// shortPostpone is that time for an instance without a twin. It is enough for a connection's lists to share a write.
	shortPostpone = time.Second
	// quietFor is longer than any client may take to reconnect with the default TTL, so one that comes back has every change that is older.
	quietFor = 15 * time.Minute
	// calmPoll is how soon postponed pushes leave once the node has time for them.
	calmPoll = 10 * time.Millisecond
	// overdueBatch is how many connections a busy node resumes in one turn on a core. A turn for each
	// would add the wait for a core, thousands of times, to pushes that are already due.
	overdueBatch = 32
)

// Load tells whether this node should serve calls before pushes that can wait. It does not block.
type Load interface{ Busy() bool }

// postponed are the connections that have pushes to make when the node has time, with since when
// each waits. All of a connection's leave together, so that they share a write.
type postponed struct {
	load   Load
	leeway notify.Leeway
	wakeCh chan struct{} // holds one

	// mu guards conns. Connections' locks may be held.
	mu    sync.Mutex
	conns coalesce.Queue[*Conn, time.Time]
}

func newPostponed(l Load, leeway notify.Leeway) *postponed {
	return &postponed{load: l, leeway: leeway, wakeCh: make(chan struct{}, 1)}
}

func (p *postponed) busy() bool { return p.load != nil && p.load.Busy() }

func (t *Table) busy() bool { return t.postponed.busy() }

// isQuiet reports whether a service has not changed for so long that even a client which ignores a response has its list.
func isQuiet(s *registry.Service, now time.Time) bool {
	return s != nil && now.Sub(time.UnixMilli(s.Stamp)) > quietFor
}

// postpone leaves a delivery's next push to resume, so that a busy node sends several changes in one list.
// An earlier push of the delivery carries them too. It needs mu.
func (c *Conn) postpone(d *delivery, leeway notify.Leeway) {
	d.postponed = true
	if c.postponed[leeway] {
		return
	}
	c.postponed[leeway] = true
	if leeway == notify.ShortLeeway {
		c.table.briefly.add(c)
	} else {
		c.table.postponed.add(c)
	}
}

// resume queues all that was postponed, when the wait for one leeway ends.
func (c *Conn) resume(leeway notify.Leeway) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.postponed[leeway] = false
	for _, sub := range c.subs {
		for _, v := range sub.views {
			if v.postponed {
				v.postponed, v.wanted, v.late = false, true, true
				c.queue(&v.delivery)
			}
		}
	}
}

func (p *postponed) add(c *Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	since, _ := p.conns.Put(c)
	*since = time.Now()
	if p.conns.Len() == 1 {
		select {
		case p.wakeCh <- struct{}{}:
		default:
		}
	}
}

func (p *postponed) len() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.conns.Len()
}

// run resumes connections, the oldest first, until ctx ends.
func (p *postponed) run(ctx context.Context) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for resumed := 0; ; {
		busy := p.busy()
		c, wait := p.next(busy)
		if c != nil {
			c.resume(p.leeway)
			if resumed++; !busy || resumed%overdueBatch == 0 {
				runtime.Gosched() // calls that arrive meanwhile are served, and make the node busy again
			}
			continue
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-p.wakeCh:
		case <-ctx.Done():
			return
		}
	}
}

// next takes the connection whose turn it is, or tells how long there is none.
func (p *postponed) next(busy bool) (*Conn, time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c, since, found := p.conns.Peek()
	if !found {
		return nil, time.Hour
	}
	longest := min(max(time.Duration(p.conns.Len())*postponeEach, minPostpone), maxPostpone)
	if p.leeway == notify.ShortLeeway {
		longest = shortPostpone
	}
	if wait := longest - time.Since(since); busy && wait > 0 {
		return nil, min(wait, calmPoll)
	}
	p.conns.Pop()
	return c, 0
}
