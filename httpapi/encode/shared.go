package encode

import (
	"sync"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// Short is the size up to which a response is never refused for lack of memory. Nearly all are shorter.
const Short = 32 << 10

// Shared is a response that many requests send. However many they are it is counted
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

// Sending runs send, and meanwhile reserves the body in an empty hold, unless another request sends it already.
// If the hold refuses, send is not run.
func (b *Shared) Sending(hold inflight.Hold, send func()) error {
	if err := b.begin(hold); err != nil {
		return err
	}
	defer b.end()
	send()
	return nil
}

func (b *Shared) begin(hold inflight.Hold) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.senders == 0 {
		if err := hold.Take(int64(len(b.Bytes))); err != nil {
			return err
		}
		b.hold = hold
	}
	b.senders++
	return nil
}

func (b *Shared) end() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.senders--
	if b.senders == 0 {
		b.hold.Release()
	}
}
