// Package visibility makes what is acknowledged visible on every member: the leader tells
// all others of each commit at once, hears how far they have applied, and holds an answer
// until all that are in contact have come so far. It is a courtesy to clients that go round
// the nodes and no condition of safety: nothing is lost or wrong when it is not kept.
//
// A Tracker's goroutines, one for the members and one for each of them, belong to a
// leadership, from Tracker.Begin to the end of its context. An idle cluster sends nothing.
package visibility

import (
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// Options make a Tracker. All but Metrics are needed.
type Options struct {
	// Others are the other members now.
	Others func() []raft.Server
	// Dial opens the way to a member that is told of commits. It fails at once when there is
	// no connection.
	Dial func(address string) (Opener, error)
	// Wait is how long a response is held for a member that does not follow. Between distant nodes
	// it grows with the round trip, up to MaxWait.
	Wait    time.Duration
	Metrics prometheus.Registerer
}

// Tracker knows, while its node leads, how far the other members have applied. Its methods
// are safe for concurrent use.
type Tracker struct {
	opts    Options
	missed  atomic.Int64
	leading atomic.Bool
	look    chan struct{} // the members may have changed

	mu      sync.Mutex
	wait    time.Duration     // Options.Wait, or more by the round trip
	newest  transport.EntryID // the last entry that is committed
	looked  time.Time         // when look was last sent to
	lines   map[raft.ServerID]*line
	pending []commit // not yet applied by all in contact, the oldest first
	waiters []*waiter
	timer   *time.Timer // runs while there is something pending

	longWaiters []*waiter // of AwaitResponsive
}

// commit is an entry and when it was known to be committed.
type commit struct {
	index uint64
	at    time.Time
}

// waiter is closed when all members in contact have applied its index.
type waiter struct {
	index uint64
	done  chan struct{}
}

// New makes a tracker of a node that does not lead.
func New(opts Options) *Tracker {
	f := promauto.With(opts.Metrics)
	t := &Tracker{opts: opts, wait: opts.Wait, look: make(chan struct{}, 1), lines: make(map[raft.ServerID]*line)}
	f.NewCounterFunc(prometheus.CounterOpts{
		Name: "rollcall_visible_missed_total", Help: "Times that a member fell out of contact because it had not applied an acknowledged write in time. If it grows, a slow member serves reads that miss acknowledged writes.",
	}, func() float64 { return float64(t.Missed()) })
	f.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rollcall_visible_out_of_contact", Help: "Members for which write responses do not wait, on the leader.",
	}, func() float64 { return float64(t.OutOfContact()) })
	f.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rollcall_visible_wait_seconds", Help: "How long the leader delays a write's response for a member; it follows the round trip.",
	}, func() float64 { return t.Wait().Seconds() })
	t.timer = time.AfterFunc(time.Hour, t.expire)
	t.timer.Stop()
	return t
}

// Missed is how often a member fell out of contact because it did not apply in time.
func (t *Tracker) Missed() int64 { return t.missed.Load() }

// OutOfContact is how many members no answer is held for, 0 on a node that does not lead.
func (t *Tracker) OutOfContact() int { return len(t.NotAwaited()) }

// NotAwaited returns the members that are out of contact, in no order.
func (t *Tracker) NotAwaited() (ids []raft.ServerID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, l := range t.lines {
		if !l.inContact {
			ids = append(ids, id)
		}
	}
	return ids
}

// Committed notes that an entry is committed, and lets the other members know. It does not
// block, and does nothing while this node does not lead.
func (t *Tracker) Committed(index, term uint64) {
	if t.leading.Load() && t.announce(index, term) {
		// The caller applies the entry next, and the goroutines just woken would wait behind it. With
		// one turn for them and one for gRPC's writer, the members apply while the leader does.
		runtime.Gosched()
		runtime.Gosched()
	}
}

// announce wakes the lines for a new commit and reports whether it woke any.
func (t *Tracker) announce(index, term uint64) bool {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if index <= t.newest.Index {
		return false
	}
	t.newest = transport.EntryID{Index: index, Term: term}
	t.pend(index, now)
	for _, l := range t.lines {
		l.wakeUp()
	}
	if now.Sub(t.looked) > lookPause {
		t.looked = now
		select {
		case t.look <- struct{}{}:
		default:
		}
	}
	return len(t.lines) > 0
}

// pend notes an entry that members have to apply in time. The lock is held.
func (t *Tracker) pend(index uint64, now time.Time) {
	if index <= t.visible() {
		return
	}
	if t.pending = append(t.pending, commit{index, now}); len(t.pending) == 1 {
		t.timer.Reset(t.wait)
	}
}

// visible is the index up to which all members in contact have applied. The lock is held.
func (t *Tracker) visible() uint64 {
	index := uint64(math.MaxUint64)
	for _, l := range t.lines {
		if l.inContact {
			index = min(index, l.applied)
		}
	}
	return index
}

// expire puts those out of contact that have not applied the oldest pending entry in time.
func (t *Tracker) expire() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.pending) == 0 {
		return
	}
	if left := t.wait - time.Since(t.pending[0].at); left > 0 {
		t.timer.Reset(left)
		return
	}
	for _, l := range t.lines {
		if l.inContact && l.applied < t.pending[0].index {
			l.inContact = false
			t.missed.Add(1)
		}
	}
	t.settle()
}

// settle lets go whoever waits for what is visible now. The lock is held.
func (t *Tracker) settle() {
	t.releaseLongWaiters()
	visible := t.visible()
	done := 0
	for done < len(t.pending) && t.pending[done].index <= visible {
		done++
	}
	if t.pending = append(t.pending[:0], t.pending[done:]...); len(t.pending) == 0 {
		t.timer.Stop()
	} else if done > 0 {
		t.timer.Reset(t.wait - time.Since(t.pending[0].at))
	}
	waiting := t.waiters[:0]
	for _, w := range t.waiters {
		if w.index <= visible {
			close(w.done)
			continue
		}
		waiting = append(waiting, w)
	}
	clear(t.waiters[len(waiting):])
	t.waiters = waiting
}
