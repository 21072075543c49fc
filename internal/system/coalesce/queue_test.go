package coalesce

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestQueue_AgreesWithASlice(t *testing.T) {
	type counted struct{ key, puts int }
	random := rand.New(rand.NewPCG(1, 2))
	var q Queue[int, int]
	var model []counted
	for step := range 20_000 {
		key := random.IntN(4 * scanned)
		at := slices.IndexFunc(model, func(c counted) bool { return c.key == key })
		filling := step / 200 % 2 // so that the queue is both indexed and empty again and again
		switch op := random.IntN(6); {
		case op < 1+3*filling:
			puts, added := q.Put(key)
			if *puts++; added != (at < 0) {
				t.Fatalf("step %d: Put(%d) added %t to %v", step, key, added, model)
			}
			if added {
				model, at = append(model, counted{key: key}), len(model)
			}
			model[at].puts++
		case op < 5:
			key, puts, found := q.Pop()
			if found != (len(model) > 0) || found && model[0] != (counted{key, puts}) {
				t.Fatalf("step %d: Pop gave %d, %d, %t of %v", step, key, puts, found, model)
			}
			model = model[min(1, len(model)):]
		default:
			if q.Remove(key); at >= 0 {
				model = slices.Delete(model, at, at+1)
			}
		}
		if q.Len() != len(model) || q.Len() == 0 && q.index != nil {
			t.Fatalf("step %d: length %d and index %v for %v", step, q.Len(), q.index, model)
		}
	}
}
