package reach

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// lostFor is how long the members' word on a lost one is used. Asking takes peerTimeout, and a wait may cover thousands of keys.
const lostFor = 30 * time.Second

// lostMembers is the last result of Reach.Lost.
type lostMembers struct {
	mu    sync.Mutex
	ids   []string
	until time.Time
}

// Lost names the members that no node has heard of for so long that their clients have gone elsewhere. It may ask the others.
func (r *Reach) Lost(ctx context.Context) []string {
	silent := r.absences.look().Silent
	maps.DeleteFunc(silent, func(_ string, ago time.Duration) bool { return ago < r.opts.ComeBack })
	if len(silent) == 0 {
		return nil
	}
	ids := r.lost.recent()
	if len(ids) == 0 {
		noConsumer := consumers.Query{Services: []registry.ServiceKey{{}}}
		ids = r.doubts(r.ask(ctx, question{Query: noConsumer})).Lost
		if ctx.Err() != nil { // the others had no chance to object
			return nil
		}
		r.lost.keep(ids)
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return silent[id] == 0 })
}

// RestartedWithin reports whether this node has run before, and has served for less than a time since.
func (r *Reach) RestartedWithin(d time.Duration) bool {
	return r.opts.Restarted && r.absences.look().Serving < d
}

func (l *lostMembers) recent() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Now().After(l.until) {
		return nil
	}
	return l.ids
}

func (l *lostMembers) keep(ids []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ids = ids
	l.until = time.Now().Add(lostFor)
}
