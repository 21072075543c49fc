package reach

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/registry"
)

const (
	// maxWaits bounds the waits of a node, and maxCallerWaits those of one caller.
	maxWaits, maxCallerWaits = 256, 64
	// The pause between two looks grows from firstPause to lastPause. Where a look is costly it is longer, up to longestPause.
	firstPause, lastPause, longestPause = 20 * time.Millisecond, 200 * time.Millisecond, 400 * time.Millisecond
	// catchUpTimeout bounds the proof that this node is in contact with a majority.
	catchUpTimeout = 3 * time.Second
)

// waits counts the waits by caller.
type waits struct {
	mu      sync.Mutex
	total   int
	callers map[string]int
}

func (w *waits) enter(caller string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.total == maxWaits || w.callers[caller] == maxCallerWaits {
		return registry.ErrOverloaded.Because(fmt.Sprintf("a node takes %d waits for consumers at a time, and %d of one caller", maxWaits, maxCallerWaits))
	}
	if w.callers == nil {
		w.callers = map[string]int{}
	}
	w.total++
	w.callers[caller]++
	return nil
}

func (w *waits) leave(caller string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.total--
	if w.callers[caller]--; w.callers[caller] == 0 {
		delete(w.callers, caller)
	}
}

// Wait returns when all consumers of a service hold a revision, or after the first look beyond the timeout. The revision 0
// stands for the present one, which has every write that was acknowledged before the call. The errors are
// ErrOverloaded, ErrShuttingDown, that of ctx, and those of a linearizable read.
func (r *Reach) Wait(ctx context.Context, caller string, key registry.ServiceKey, revision uint64, timeout time.Duration) (p consumers.Progress, err error) {
	if err := r.waits.enter(caller); err != nil {
		return p, err
	}
	defer r.waits.leave(caller)
	deadline := time.Now().Add(timeout)
	if err := r.catchUp(ctx); err != nil {
		return p, err
	}
	for pause := firstPause; ; pause = min(pause*5/4, lastPause) {
		want := consumers.ListOf(r.opts.State.Service(key))
		if revision != 0 {
			want.Revision = min(want.Revision, revision)
		}
		began := time.Now()
		p, revision = r.progress(ctx, key, want), want.Revision
		switch left := time.Until(deadline); {
		case p.Done() && len(p.Lost) > 0: // a node that is cut off takes all others for lost
			return p, r.catchUp(ctx)
		case p.Done(), left <= 0:
			return p, nil
		case errors.Is(r.opts.Node.Ready(), registry.ErrShuttingDown):
			return p, registry.ErrShuttingDown
		case !clock.Sleep(ctx, min(max(pause, 2*time.Since(began)), longestPause, left)):
			return p, registry.ErrTimeout.Because("the wait was cancelled")
		}
	}
}

func (r *Reach) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	index, err := r.opts.Node.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return r.opts.State.WaitApplied(ctx, index)
}

// progress looks once. The consumers that have the change are only counted, unless one of them may have left another node.
func (r *Reach) progress(ctx context.Context, key registry.ServiceKey, want consumers.List) consumers.Progress {
	q := question{Query: consumers.Query{Services: []registry.ServiceKey{key}}, Counted: &want}
	responses := r.ask(ctx, q)
	p := consumers.Progress{Census: r.census(responses), Want: want}
	if slices.ContainsFunc(p.Consumers, func(c consumers.Consumer) bool { return c.Left != 0 && !c.Confirms(want) }) {
		q.Counted = nil
		responses = r.ask(ctx, q)
		p.Census = r.census(responses)
	}
	all := len(p.Consumers)
	p.Consumers = slices.DeleteFunc(p.Consumers, func(c consumers.Consumer) bool { return c.Confirms(want) })
	p.Current = all - len(p.Consumers)
	for id, response := range responses {
		if p.Current += response.Counted; response.Serves != nil && !response.Serves.Has(want) {
			p.Incomplete = append(p.Incomplete, id+" has not applied the change yet")
		}
	}
	slices.Sort(p.Incomplete)
	return p
}
