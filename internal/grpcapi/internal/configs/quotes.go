package configs

import (
	"context"
	"sync"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// sharedFrom is the size from which responses share a content's JSON.
const sharedFrom = 8 << 10

// quotes keeps the JSON of the large contents that were read last, so that a thousand readers of one
// do not hold a thousand copies. It is safe for concurrent use.
type quotes struct {
	maxBytes int

	mu      sync.Mutex
	entries map[*config.Version]*quote
	order   []*config.Version // of the finished entries, the oldest first
	bytes   int
}

type quote struct {
	once sync.Once
	json []byte
}

// lend is of for a response, whose loan pays for the making and then shares the result.
func (q *quotes) lend(ctx context.Context, v *config.Version, loan *inflight.Loan) ([]byte, error) {
	var paid int64
	if len(v.Content) >= sharedFrom && !q.has(v) {
		paid = int64(configmsg.QuotedSize(v.Content))
		if err := loan.Wait(ctx, paid); err != nil {
			return nil, err
		}
	}
	quoted := q.of(v)
	return quoted, loan.Share(quoted, paid)
}

// has reports whether the JSON of a content is kept or being made.
func (q *quotes) has(v *config.Version) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.entries[v] != nil
}

// of is configmsg.Quote of a content. The caller must not modify it.
func (q *quotes) of(v *config.Version) []byte {
	if len(v.Content) < sharedFrom {
		return configmsg.Quote(v.Content)
	}
	e := q.entry(v)
	e.once.Do(func() {
		e.json = configmsg.Quote(v.Content)
		q.finish(v)
	})
	return e.json
}

func (q *quotes) entry(v *config.Version) *quote {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.entries == nil {
		q.entries = make(map[*config.Version]*quote)
	}
	if q.entries[v] == nil {
		q.entries[v] = new(quote)
	}
	return q.entries[v]
}

// finish accounts for a new entry, and evicts the oldest ones beyond the limit.
func (q *quotes) finish(v *config.Version) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.order, q.bytes = append(q.order, v), q.bytes+q.size(v)
	for q.bytes > q.maxBytes {
		oldest := q.order[0]
		q.order[0] = nil
		q.order, q.bytes = q.order[1:], q.bytes-q.size(oldest)
		delete(q.entries, oldest)
	}
}

// size includes the version, which an entry may be the last to hold. It needs mu.
func (q *quotes) size(v *config.Version) int { return v.Size() + cap(q.entries[v].json) }
