package forward

import (
	"context"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// batch is what the collector has in hand. Its slices are used again once
// an exchange succeeded; after a failure the transport may still hold them.
type batch struct {
	queue  []*waiter // the collector's queue, taken whole
	leases []registry.LeaseRef
	keys   []registry.InstanceKey
	// byLease and byKey wait for the verdicts on leases and keys. leases goes on after
	// them with buffered beats, on which nobody waits.
	byLease []*waiter
	byKey   []*waiter
	// buffered are those beats, to be kept if the exchange fails.
	buffered []bufferedBeat
}

func (o *batch) reset() {
	clear(o.byLease)
	clear(o.byKey)
	o.leases, o.keys, o.buffered = o.leases[:0], o.keys[:0], o.buffered[:0]
	o.byLease, o.byKey = o.byLease[:0], o.byKey[:0]
}

// flush makes one exchange with the leader, or judges the beats here when this node
// leads. It tells whether there is more to send.
func (c *Collector) flush(ctx context.Context) bool {
	if judge := c.opts.Local(); judge != nil {
		return c.applyLocally(judge)
	}
	if id, _, self := c.opts.Cluster.Leader(); id == "" || self {
		// Also while this node has just been elected and makes its table.
		c.failed()
		return false
	}
	c.drain()
	sending, cancel := context.WithTimeout(ctx, SendTimeout)
	defer cancel()
	answer, err := c.opts.Cluster.SendBeats(sending, liveness.BeatBatch{
		Node: c.opts.Node, Applied: c.opts.Applied(), Leases: c.out.leases, Keys: c.out.keys,
	})
	if err == nil {
		err = c.validate(answer)
	}
	if err != nil {
		c.opts.Metrics.Failed.Inc()
		c.opts.Logger.Debug("heartbeats not delivered", "beats", len(c.out.leases)+len(c.out.keys), "err", err)
		c.failed()
		return false
	}
	return c.delivered(answer)
}

// drain moves what waits, and some of what is buffered, into the batch in hand.
func (c *Collector) drain() {
	o, now := &c.out, c.opts.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queue, o.queue = o.queue[:0], c.queue
	c.deferred = 0
	c.linger.Stop()
	for _, w := range o.queue {
		if w.Known.Number == 0 || w.ByKey {
			o.keys, o.byKey = append(o.keys, w.Key), append(o.byKey, w)
		} else {
			o.leases, o.byLease = append(o.leases, w.Known), append(o.byLease, w)
		}
	}
	clear(o.queue)
	for number, beat := range c.buffered {
		if len(o.buffered) >= maxBufferedSent {
			break
		}
		if now <= beat.until {
			o.leases, o.buffered = append(o.leases, registry.LeaseRef{Number: number, Grant: beat.grant}), append(o.buffered, beat)
		}
		delete(c.buffered, number)
	}
}

func (c *Collector) validate(a liveness.BeatAnswer) error {
	if len(a.Leases) != len(c.out.leases) || len(a.Keys) != len(c.out.keys) {
		return fmt.Errorf("answer holds %d and %d results for %d and %d heartbeats",
			len(a.Leases), len(a.Keys), len(c.out.leases), len(c.out.keys))
	}
	return nil
}

// delivered hands the verdicts out. It tells whether more beats wait.
func (c *Collector) delivered(a liveness.BeatAnswer) bool {
	o := &c.out
	c.opts.Metrics.Batches.Inc()
	c.opts.Metrics.Beats.Observe(float64(len(o.leases) + len(o.keys)))
	if a.HasSilent {
		c.opts.Notes.Set(a.Term, a.Silent, c.opts.Now())
	} else {
		c.opts.Notes.ForgetRenewed(o.leases, a.Leases)
	}
	return c.handOut(a)
}

// applyLocally judges the batch here, on the leader.
func (c *Collector) applyLocally(judge Judge) bool {
	c.drain()
	return c.handOut(judge(liveness.BeatBatch{Leases: c.out.leases, Keys: c.out.keys}))
}

func (c *Collector) handOut(a liveness.BeatAnswer) bool {
	c.MarkContact(c.opts.Now())
	o := &c.out
	for i, w := range o.byLease {
		c.settle(w, a.Leases[i])
	}
	for i, w := range o.byKey {
		c.settle(w, a.Keys[i])
	}
	o.reset()
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.queue) > c.deferred || len(c.buffered) > 0
}

// failed completes beats that reached no leader, or perhaps did: those of known instances
// are buffered for the next one and, for a while after the last answer, the client is told
// that they were taken. The others wait for a leader as long as a beat may, and so do all
// on a node that has not met one since its start.
func (c *Collector) failed() {
	o, now := &c.out, c.opts.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disconnected = true
	for i, ref := range o.leases[len(o.byLease):] {
		if _, newer := c.buffered[ref.Number]; !newer {
			c.buffered[ref.Number] = o.buffered[i] // buffered and counted before
		}
	}
	waiting := append(append(o.byLease, o.byKey...), c.queue...)
	c.queue, c.deferred = nil, 0
	for _, w := range waiting {
		c.completeLocked(w, now)
	}
	c.out = batch{}
}

// completeLocked answers a beat that reached no leader, or lets it wait on.
func (c *Collector) completeLocked(w *waiter, now time.Duration) {
	known := w.Known.Number != 0
	switch {
	case known && c.acceptsLocked(now):
		c.bufferLocked(w.Beat, w.since)
		w.answer(liveness.BeatRenewed, nil)
	case known && c.hadContact, now-w.since >= VerdictTimeout:
		if known {
			c.bufferLocked(w.Beat, w.since) // refused, and yet a sign of life
		}
		w.answer(0, registry.ErrNoLeader)
	default:
		c.queue = append(c.queue, w)
	}
}
