package reach

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// maxWaits bounds the waits of a node, and maxCallerWaits those of one caller.
	maxWaits, maxCallerWaits = 256, 64
	// The pause between two looks grows from firstPause to lastPause. Where a look is costly it is longer, up to longestPause.
	firstPause, lastPause, longestPause = 20 * time.Millisecond, 200 * time.Millisecond, 400 * time.Millisecond
	// catchUpTimeout bounds the proof that this node is in contact with a majority.
	catchUpTimeout = 3 * time.Second
)

// waiters counts the waits by caller.
type waiters struct {
	mu      sync.Mutex
	total   int
	callers map[string]int
}

func (w *waiters) enter(caller string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.total == maxWaits || w.callers[caller] == maxCallerWaits {
		return registry.ErrOverloaded.Because(fmt.Sprintf("a node takes %d propagation checks at a time, and %d of one caller", maxWaits, maxCallerWaits))
	}
	if w.callers == nil {
		w.callers = map[string]int{}
	}
	w.total++
	w.callers[caller]++
	return nil
}

func (w *waiters) leave(caller string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.total--
	if w.callers[caller]--; w.callers[caller] == 0 {
		delete(w.callers, caller)
	}
}

// Await returns when a wait has succeeded or failed, or after the first look beyond its timeout. The errors are
// ErrOverloaded, ErrShuttingDown, that of ctx, and those of a linearizable read.
func (r *Reach) Await(ctx context.Context, request waits.Request) (waits.Result, error) {
	if err := r.waiters.enter(request.Caller); err != nil {
		return waits.Result{}, err
	}
	defer r.waiters.leave(request.Caller)
	deadline := time.Now().Add(request.Timeout - request.Spent)
	if err := r.catchUp(ctx); err != nil {
		return waits.Result{}, err
	}
	w := r.newParts(request)
	r.suspended.resume(w)
	var result waits.Result
	var err error
	for pause := firstPause; ; pause = min(pause*5/4, lastPause) {
		began := time.Now()
		last := !began.Before(deadline)
		if last || !w.stillBehind(ctx) {
			result, err = w.look(ctx)
			last = !time.Now().Before(deadline)
		}
		switch left := time.Until(deadline); {
		case err != nil, result.Reached(), result.Failed():
			return result, err
		case last:
			if request.Spent > 0 {
				r.suspended.keep(w)
			}
			return result, nil
		case errors.Is(r.opts.Node.Ready(), registry.ErrShuttingDown):
			return result, registry.ErrShuttingDown
		case !clock.Sleep(ctx, min(max(pause, 2*time.Since(began)), longestPause, left)):
			return result, registry.ErrTimeout.Because("the propagation check was cancelled")
		}
	}
}

// Wait is Await for all changes of one service, in the form that the exported native.Reach asks for.
func (r *Reach) Wait(ctx context.Context, caller string, key registry.ServiceKey, revision uint64, timeout time.Duration) (consumers.Progress, error) {
	result, err := r.Await(ctx, waits.Request{Caller: caller, Services: []registry.ServiceKey{key}, Revision: revision, Timeout: timeout})
	var doubts apiv1.Rollout
	for _, part := range result.Members {
		waits.Require(&doubts, part)
	}
	census := consumers.Census{Consumers: result.Consumers, Incomplete: doubts.Incomplete, Lost: doubts.Lost}
	return consumers.Progress{Census: census, Want: consumers.List{Revision: result.Revision}, Current: result.Current}, err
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
