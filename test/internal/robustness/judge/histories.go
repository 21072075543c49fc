package judge

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/rollcall-io/rollcall/test/internal/linear"
)

const (
	// never is the end of an operation that may take effect at any later time.
	never = math.MaxInt64
	// searchTimeout bounds porcupine's search for one instance.
	searchTimeout = time.Minute
)

func (q Request) writes() bool { return q.Kind != linear.Read && q.Kind != linear.LostSwap }

// checkHistories gives the requests of each instance to porcupine, with the restores as writes and
// the checkpoints as reads.
func (v *Verdict) checkHistories(r Record, restores []switched) {
	byKey := map[string][]Request{}
	for _, q := range r.Requests {
		byKey[q.Key] = append(byKey[q.Key], q)
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		requests := byKey[key]
		for _, c := range r.Checkpoints {
			requests = append(requests, Request{Kind: linear.Read, Value: c.State[key], Call: c.Call, Return: c.Return, Outcome: OK})
		}
		for _, s := range restores {
			requests = append(requests, Request{Kind: linear.Restore, Value: s.backup[key], Call: s.from, Return: s.until, Outcome: OK})
		}
		switch porcupine.CheckOperationsTimeout(linear.Model, operations(requests), searchTimeout) {
		case porcupine.Illegal:
			v.add(NotLinearizable, "the %d requests about %s", len(requests), key)
		case porcupine.Unknown:
			v.add(Problem, "porcupine did not decide on the %d requests about %s within %s", len(requests), key, searchTimeout)
		}
	}
}

// operations leaves out what cannot have had a visible effect. That includes a registration of
// unknown outcome whose value nobody read, which would only widen the search, and the swaps that may
// have lost to such a one.
func operations(requests []Request) (ops []porcupine.Operation) {
	read := map[int]bool{}
	for _, q := range requests {
		if q.Kind == linear.Read && q.Outcome == OK {
			read[q.Value] = true
		}
	}
	unseenFrom := map[int]bool{}
	for _, q := range requests {
		if q.Kind == linear.Swap && q.Outcome == Unknown && !read[q.Value] {
			unseenFrom[q.Expect] = true
		}
	}
	for _, q := range requests {
		if q.Kind == linear.LostSwap && unseenFrom[q.Expect] {
			continue
		}
		op := porcupine.Operation{Input: linear.Input{Kind: q.Kind, Value: q.Value, Expect: q.Expect}, Output: q.Value, Call: int64(q.Call), Return: int64(q.Return)}
		if q.Outcome == Unknown && q.writes() && read[q.Value] {
			op.Return = never
		} else if q.Outcome != OK {
			continue
		}
		ops = append(ops, op)
	}
	return ops
}
