package publish

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// withdrawal is a call that takes an address away. It keeps its position in the log however often it is sent.
type withdrawal struct {
	at   time.Time
	call command.Call // only the reconciler uses it
}

// noteWithdrawal records what a change takes away from a want, before its specs are replaced. It needs mu.
func (s *session) noteWithdrawal(w *want, change *Change) {
	for _, a := range change.Withdrawn {
		// The command in flight does not do for a later call, which ends more.
		if waiting := w.withdrawn[w.carried:]; !slices.Contains(waiting, a) && len(waiting) < maxWithdrawn {
			w.withdrawn = append(w.withdrawn, a)
		}
	}
	// Any batch withdraws what it lacks from the client's earlier connections.
	if len(change.Withdrawn) == 0 && !leavesOut(w.specs, change.Specs) && (!change.Batch || w.withdrawal != nil) {
		return
	}
	arrival := note.Arrival{At: time.Now(), Applied: s.m.opts.State.Applied()}
	w.withdrawal = &withdrawal{at: arrival.At, call: arrival.Call()}
}

// leavesOut reports whether a set lacks an address of the one before it. Both are in the same order.
func leavesOut(before, after []registry.Spec) bool {
	for i := range after {
		if len(before) > 0 && before[0].Address == after[i].Address {
			before = before[1:]
		}
	}
	return len(before) > 0
}

// landed ends the flight of a want's withdrawn addresses. Unless they were committed, they wait again. It needs mu.
func (w *want) landed(committed bool) {
	if committed {
		w.withdrawn = w.withdrawn[w.carried:]
	} else {
		var once []registry.Address
		for _, a := range w.withdrawn {
			if !slices.Contains(once, a) && len(once) < maxWithdrawn {
				once = append(once, a)
			}
		}
		w.withdrawn = once
	}
	w.carried = 0
}

// commitWithExactIndex sends the parts again that Apply has refused for want of their call's exact index.
func (s *session) commitWithExactIndex(ctx context.Context, parts []part, deadline int64) {
	var again []part
	var positions []int
	for i, p := range parts {
		if p.withdrawal != nil && errors.Is(p.err, registry.ErrGuardFailed) {
			again = append(again, p)
			positions = append(positions, i)
		}
	}
	if len(again) == 0 {
		return
	}
	var group sync.WaitGroup
	for _, p := range again {
		// The index is kept for later attempts, so the end of this one must not cut the search short.
		group.Go(func() {
			p.withdrawal.call = command.Call{Index: s.m.opts.IndexAt(context.WithoutCancel(ctx), p.withdrawal.at)}
		})
	}
	group.Wait()
	s.commit(ctx, again, deadline)
	for i, position := range positions {
		parts[position].err = again[i].err
	}
}
