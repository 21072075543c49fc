package proposer

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Item is one command on its way.
type Item struct {
	// Encoded is the command's byte form.
	Encoded []byte
	// Deadline is when the command must no longer be sent.
	Deadline time.Time
	// Key is the instance that the command is about, if HasKey.
	Key    registry.InstanceKey
	HasKey bool
	// Trace is the traceparent of a sampled command.
	Trace string

	ticket admission.Ticket
	group  *Group
	slot   int
	state  atomic.Int32
}

// The states of an item. It leaves queued once, to one of the two others.
const (
	queued    = 0
	sent      = 1
	abandoned = 2
)

// Group is a number of items that one caller waits for together.
type Group struct {
	// Items are filled by the caller before the group is put into a queue.
	Items []Item

	outcomes []peermsg.Outcome
	left     atomic.Int32
	done     chan struct{} // holds one signal
	expiry   *time.Timer   // nil before the first wait with a deadline
}

// NewGroup makes a group of n items.
func NewGroup(n int) *Group {
	g := &Group{done: make(chan struct{}, 1)}
	g.reset(n)
	return g
}

// reset gives the group n empty items. Nobody else may hold any of its former ones.
func (g *Group) reset(n int) {
	clear(g.Items)
	clear(g.outcomes)
	g.Items, g.outcomes = slices.Grow(g.Items[:0], n)[:n], slices.Grow(g.outcomes[:0], n)[:n]
	g.left.Store(int32(n))
	for i := range g.Items {
		g.Items[i].group, g.Items[i].slot = g, i
	}
}

// Complete gives an item its outcome, once. The last item of a group ends Wait. The caller must not
// touch the item afterwards: it may already carry another command.
func (it *Item) Complete(o peermsg.Outcome) {
	it.ticket.Release() // not when the caller leaves: the command may still be applied
	g := it.group
	g.outcomes[it.slot] = o
	if g.left.Add(-1) == 0 {
		g.done <- struct{}{}
	}
}

// await reports whether all items were completed before the end of ctx and the deadline.
func (g *Group) await(ctx context.Context, deadline time.Time) bool {
	var expired <-chan time.Time
	if !deadline.IsZero() {
		if g.expiry == nil {
			g.expiry = time.NewTimer(time.Until(deadline))
		} else {
			g.expiry.Reset(time.Until(deadline))
		}
		defer g.expiry.Stop()
		expired = g.expiry.C
	}
	select {
	case <-g.done:
		return true
	case <-expired:
	case <-ctx.Done():
	}
	return false
}

// Wait waits for all items, once, and returns their outcomes in order. When ctx ends or the deadline
// (zero for none) passes before, items that were not sent yet never will be, and the error tells what
// is known: registry.ErrTimeout if nothing was sent, else registry.ErrUncertain.
func (g *Group) Wait(ctx context.Context, deadline time.Time) ([]peermsg.Outcome, error) {
	if g.await(ctx, deadline) {
		return g.outcomes, nil
	}
	unsent := true
	for i := range g.Items {
		if !g.Items[i].state.CompareAndSwap(queued, abandoned) && g.Items[i].state.Load() == sent {
			unsent = false
		}
	}
	// An answer that came at the same moment is still better than none.
	select {
	case <-g.done:
		return g.outcomes, nil
	default:
	}
	if unsent {
		return nil, registry.ErrTimeout.Because("deadline passed before the command was proposed")
	}
	return nil, registry.ErrUncertain.Because("no outcome before the deadline")
}

// submit queues commands, at least one, and waits until it can fill in their outcomes. The keys of
// those with a Cmd are Busy meanwhile. Errors are those of Group.Wait.
func (q *Queue) submit(ctx context.Context, class Class, commands []Pending, outcomes []peermsg.Outcome) error {
	g, _ := q.groups.Get().(*Group)
	if g == nil {
		g = NewGroup(0)
	}
	g.reset(len(commands))
	for i := range commands {
		it, p := &g.Items[i], &commands[i]
		it.Encoded, it.Deadline, it.Trace, it.ticket = p.Encoded, p.Deadline, p.Trace, p.ticket
		it.Key, it.HasKey = command.KeyOf(p.Cmd)
	}
	q.Put(g, class)
	completed, err := g.Wait(ctx, LastDeadline(commands))
	if err != nil {
		return err // the queue or a sender still holds items, so the group is not used again
	}
	copy(outcomes, completed)
	g.reset(0)
	q.groups.Put(g)
	return nil
}

// submitOne is submit for one command, with any error in its outcome.
func (q *Queue) submitOne(ctx context.Context, class Class, p Pending) peermsg.Outcome {
	var outcome [1]peermsg.Outcome
	if err := q.submit(ctx, class, []Pending{p}, outcome[:]); err != nil {
		return peermsg.Outcome{Err: AsError(err)}
	}
	return outcome[0]
}
