package auth

import (
	"sync"
	"sync/atomic"
)

// renewals hold, for each outside identity, the end of the newest token that this node has issued or seen. Nothing tells
// rollcall that a person has left the company, so their connections last only as long as they get new tokens.
type renewals struct {
	ends sync.Map // user name -> *atomic.Int64, seconds since 1970
}

func (r *renewals) note(user string, end int64) {
	known, found := r.ends.Load(user)
	if !found {
		known, _ = r.ends.LoadOrStore(user, new(atomic.Int64))
	}
	newest := known.(*atomic.Int64)
	for before := newest.Load(); before < end && !newest.CompareAndSwap(before, end); {
		before = newest.Load()
	}
}

func (r *renewals) end(user string) int64 {
	if known, found := r.ends.Load(user); found {
		return known.(*atomic.Int64).Load()
	}
	return 0
}
