package auth

import (
	"maps"
	"strings"
	"sync"
	"time"
)

// sweepRenewalsEvery is the least time between two searches for ends that have passed.
const sweepRenewalsEvery = time.Minute

// renewals hold, for each outside identity, the end of the newest token that this node has issued or seen. Nothing tells
// rollcall that a person has left the company, so their connections last only as long as they get new tokens.
type renewals struct {
	mu    sync.RWMutex
	ends  map[string]int64 // by user name, in seconds since 1970
	swept time.Time
}

func (r *renewals) note(user string, end int64, now func() time.Time) {
	if end <= r.end(user) {
		return
	}
	at := now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if at.Sub(r.swept).Abs() >= sweepRenewalsEvery {
		r.swept = at
		maps.DeleteFunc(r.ends, func(_ string, end int64) bool { return end <= at.Unix() })
	}
	if r.ends == nil {
		r.ends = map[string]int64{}
	}
	r.ends[strings.Clone(user)] = max(r.ends[user], end)
}

// end may be 0 once it has passed.
func (r *renewals) end(user string) int64 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.ends[user]
}
