package replay

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"
	"io"
	"net/netip"
	"sync"
	"time"
)

// Trace hashes the time, the two ends and the content of every TCP and UDP write. Two runs with the same hash were
// the same to every node and client. It is safe for concurrent use.
type Trace struct {
	mu      sync.Mutex
	hash    hash.Hash
	head    []byte // reused for each write
	listing io.Writer
}

// NewTrace makes an empty Trace. Unless listing is nil it gets a line for each write, to find where two runs part.
func NewTrace(listing io.Writer) *Trace { return &Trace{hash: sha256.New(), listing: listing} }

func (t *Trace) add(from, to netip.AddrPort, data []byte) {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.head = binary.BigEndian.AppendUint64(t.head[:0], uint64(now.UnixNano()))
	t.head = from.AppendTo(t.head)
	t.head = to.AppendTo(t.head)
	t.head = binary.BigEndian.AppendUint64(t.head, uint64(len(data)))
	t.hash.Write(t.head)
	t.hash.Write(data)
	if t.listing != nil {
		fmt.Fprintf(t.listing, "%s %v > %v %q\n", now.Format("04:05.000000"), from, to, data)
	}
}

// String is the hash of the writes so far.
func (t *Trace) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return fmt.Sprintf("%x", t.hash.Sum(nil)[:8])
}
