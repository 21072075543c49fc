package forward

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

const (
	// VerdictTimeout is how long a beat waits for a verdict.
	VerdictTimeout = time.Second
	// AcceptWithoutLeader is how long after the last answered batch beats of known
	// instances are still taken. An ordinary change of leaders is over by then; longer, and
	// clients would hang on to a node that is cut off.
	// After a partition, an instance whose heartbeat timeout is below this plus two intervals may turn unhealthy
	// briefly. The default timeouts leave room.
	AcceptWithoutLeader = 3 * time.Second
	// keepBuffered is how long a beat waits for a leader, or half its Timeout if that is more. The leader counts it as new, so a much older one would
	// make an instance healthy again that has died since.
	keepBuffered = 8 * time.Second
	// SendTimeout bounds one exchange with the leader.
	SendTimeout = time.Second
	// IdleEvery is how often an empty batch goes out when there are no beats: it brings
	// the list of silent leases and shows that the leader is there.
	IdleEvery = time.Second
	// notedEvery is the same for a node that notes silent leases: should the leader die, what
	// it saw since its last list is lost.
	notedEvery = 500 * time.Millisecond
	// seekEvery is how often a node without a leader looks for one.
	seekEvery = 50 * time.Millisecond
	// maxQueue bounds the beats that wait, and so a batch; maxBufferedSent bounds the buffered
	// beats that go along with one.
	maxQueue        = 16384
	maxBufferedSent = 8192
)

// Cluster is the way to the leader.
type Cluster interface {
	// Leader is the present leader as this node knows it, "" when it knows none. It is
	// called for every batch.
	Leader() (id string, term uint64, self bool)
	// SendBeats passes a batch to the present leader. It blocks until the answer is there or
	// ctx ends; after an error the batch may have arrived.
	SendBeats(ctx context.Context, b liveness.BeatBatch) (liveness.BeatAnswer, error)
}

// Judge gives a verdict for each beat of a batch.
type Judge func(liveness.BeatBatch) liveness.BeatAnswer

// Options make a Collector. All fields are needed.
type Options struct {
	// Node is this node's id.
	Node    string
	Cluster Cluster
	// Applied is the index that this node's state stands at.
	Applied func() uint64
	// Local is what judges a batch here while this node leads, nil when it does not.
	Local func() Judge
	// Notes are kept up from the leader's answers.
	Notes *checkpoint.Notes
	// Now is a monotonic clock.
	Now     func() time.Duration
	Logger  hclog.Logger
	Metrics *Metrics
}

// Beat is one beat to be judged by the leader.
type Beat struct {
	Key registry.InstanceKey
	// Known is the lease as this node knows it, zero when it does not; ByKey asks for the
	// key all the same.
	Known registry.LeaseRef
	ByKey bool
	// Deferrable says that the instance survives the loss of this beat (see Tolerates), so
	// the Collector may answer before the leader has it.
	Deferrable bool
	// Timeout is the instance's heartbeat timeout, 0 when this node does not know it.
	Timeout time.Duration
}

// Collector gathers the beats of a node that does not lead and keeps one batch in
// flight to the leader; what comes meanwhile goes with the next. One goroutine, Run,
// does the sending; Submit parks its caller until the verdict is there. Safe for concurrent
// use.
type Collector struct {
	opts   Options
	wake   chan struct{}
	linger *time.Timer // runs while deferred beats are queued
	spare  sync.Pool   // of *waiter, whose channels are empty
	out    batch       // Run's own

	mu    sync.Mutex
	state state
	// disconnected is set while the last attempt to reach a leader failed.
	disconnected bool
	hadContact   bool
	// lastContact is when a leader last answered.
	lastContact time.Duration
	queue       []*waiter
	// deferred counts the beats in queue that were answered already.
	deferred int
	// disputed holds the leases for which the leader refused a deferred beat, one per number.
	disputed map[uint32]registry.Position
	// buffered holds beats for the next leader, one for each lease.
	buffered map[uint32]bufferedBeat
}

type bufferedBeat struct {
	grant registry.Position
	until time.Duration
}

type state uint8

const (
	stateNew state = iota
	stateRunning
	stateClosed
)

// waiter is a beat that waits for its verdict. Whoever took it from the queue sets
// verdict and err, then sends on done.
type waiter struct {
	Beat
	deferred bool // answered already: nobody waits on done
	since    time.Duration
	verdict  liveness.Verdict
	err      error
	done     chan struct{}
}

func (w *waiter) answer(v liveness.Verdict, err error) {
	if w.deferred {
		return
	}
	w.verdict, w.err = v, err
	w.done <- struct{}{}
}

// New makes a Collector.
func New(o Options) *Collector {
	c := &Collector{opts: o, wake: make(chan struct{}, 1), disconnected: true, buffered: make(map[uint32]bufferedBeat)}
	c.disputed = make(map[uint32]registry.Position)
	c.linger = time.NewTimer(Linger)
	c.linger.Stop()
	c.spare.New = func() any { return &waiter{done: make(chan struct{}, 1)} }
	return c
}

// Submit passes a beat to the leader and waits for the verdict, until ctx ends or for
// VerdictTimeout and one exchange at most. A Deferrable beat is usually answered at once.
//
// Errors: ErrNotReady before Run, ErrShuttingDown after it, ErrNoLeader when none was heard
// for AcceptWithoutLeader, ErrOverloaded when too many wait, ErrTimeout when ctx ended.
func (c *Collector) Submit(ctx context.Context, b Beat) (liveness.Verdict, error) {
	w, verdict, err := c.enqueue(b)
	if w == nil {
		return verdict, err
	}
	c.Wake()
	select {
	case <-w.done:
		verdict, err = w.verdict, w.err
		c.spare.Put(w)
		return verdict, err
	case <-ctx.Done():
		// The waiter is left to the collector: it may be in flight.
		return 0, fmt.Errorf("heartbeat of %s: %w", b.Key, registry.ErrTimeout)
	}
}

// enqueue queues a beat, or answers it at once: then the waiter is nil.
func (c *Collector) enqueue(b Beat) (*waiter, liveness.Verdict, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.opts.Now()
	switch {
	case c.state == stateNew:
		return nil, 0, registry.ErrNotReady
	case c.state == stateClosed:
		return nil, 0, registry.ErrShuttingDown
	case c.disconnected && c.hadContact && b.Known.Number != 0:
		if !c.acceptsLocked(now) {
			c.opts.Notes.Forget(b.Known) // refused, and yet a sign of life
			return nil, 0, registry.ErrNoLeader
		}
		c.bufferLocked(b, now)
		return nil, liveness.BeatRenewed, nil
	case len(c.queue) >= maxQueue:
		return nil, 0, registry.ErrOverloaded
	}
	w := c.spare.Get().(*waiter)
	w.Beat, w.since, w.deferred = b, now, c.mayDeferLocked(b, now)
	if w.deferred {
		c.deferLocked(w)
		return nil, liveness.BeatRenewed, nil
	}
	c.queue = append(c.queue, w)
	return w, 0, nil
}

// acceptsLocked tells whether beats are still taken without a leader.
func (c *Collector) acceptsLocked(now time.Duration) bool {
	return c.hadContact && now-c.lastContact <= AcceptWithoutLeader
}

func (c *Collector) bufferLocked(b Beat, since time.Duration) {
	c.buffered[b.Known.Number] = bufferedBeat{b.Known.Grant, since + max(keepBuffered, b.Timeout/2)}
	c.opts.Notes.Forget(b.Known) // whoever takes over and asks is told at once
	c.opts.Metrics.Buffered.Inc()
}

// Wake makes Run look at once: the leader may have changed.
func (c *Collector) Wake() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// MarkContact records that a leader answered at time now, and lets Run find the next one.
func (c *Collector) MarkContact(now time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disconnected, c.hadContact, c.lastContact = false, true, now
}

// Buffered is the number of beats that wait for a leader.
func (c *Collector) Buffered() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.buffered)
}

// Run sends until ctx ends, then refuses what still waits. It blocks and is called once: a
// second call is refused.
func (c *Collector) Run(ctx context.Context) error {
	if err := c.open(); err != nil {
		return err
	}
	defer c.close()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			c.flushDeferred(ctx)
			return nil
		case <-c.wake:
		case <-c.linger.C:
		case <-timer.C:
		}
		for c.flush(ctx) {
		}
		timer.Reset(c.interval())
	}
}

func (c *Collector) open() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != stateNew {
		return fmt.Errorf("health: Run is called once: %w", registry.ErrShuttingDown)
	}
	c.state = stateRunning
	return nil
}

func (c *Collector) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state = stateClosed
	for _, w := range c.queue {
		w.answer(0, registry.ErrShuttingDown)
	}
	c.queue = nil
}

func (c *Collector) interval() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.disconnected:
		return seekEvery
	case c.opts.Notes.Any():
		return notedEvery
	}
	return IdleEvery
}
