// Package budget bounds the memory that one kind of thing holds, such as the long bodies
// of all requests together. It starts no goroutines.
package budget

import (
	"sync"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Free is how much of a body or an answer each request may hold without being counted:
// nearly all are shorter, and those are never refused.
const Free = 32 << 10

// Budget counts the memory that one kind of thing holds, the long bodies of all requests
// for example. It is safe for concurrent use.
type Budget struct {
	used atomic.Int64
	// Limit is the most that may be counted, in bytes.
	Limit int64
}

// Take counts bytes until give; false, and nothing is counted, when that is over the limit.
func (b *Budget) Take(bytes int64) bool {
	if b.used.Add(bytes) > b.Limit {
		b.used.Add(-bytes)
		return false
	}
	return true
}

// Give takes back what take has counted.
func (b *Budget) Give(bytes int64) { b.used.Add(-bytes) }

// InUse is how much is counted now.
func (b *Budget) InUse() int64 { return b.used.Load() }

// ErrAnswers refuses a long answer while clients that read slowly, or not at all, make
// others hold too much.
var ErrAnswers = registry.ErrOverloaded.Because("too many long answers at a time")

// Shared is an answer that many requests send. However many they are it is counted
// once, also when the cache that it came from has let it go. The bytes must not be changed.
type Shared struct {
	// Bytes are the body.
	Bytes []byte
	// Length is the header Content-Length.
	Length []string

	mu      sync.Mutex
	senders int
	hold    inflight.Hold
}

// Sending is the Sending of a request for a body that is shared.
func (b *Shared) Sending(answers *Budget, send func()) error {
	return b.SendingFor(answers, inflight.Hold{}, send)
}

// SendingFor is Sending that also reserves the body in an empty hold, unless another request sends it already.
func (b *Shared) SendingFor(answers *Budget, hold inflight.Hold, send func()) error {
	if len(b.Bytes) > Free {
		if err := b.begin(answers, hold); err != nil {
			return err
		}
		defer b.end(answers)
	}
	send()
	return nil
}

func (b *Shared) begin(answers *Budget, hold inflight.Hold) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.senders == 0 {
		if err := hold.Take(int64(len(b.Bytes))); err != nil {
			return err
		}
		if !answers.Take(int64(len(b.Bytes))) {
			hold.Release()
			return ErrAnswers
		}
		b.hold = hold
	}
	b.senders++
	return nil
}

func (b *Shared) end(answers *Budget) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.senders--; b.senders == 0 {
		answers.Give(int64(len(b.Bytes)))
		b.hold.Release()
	}
}
