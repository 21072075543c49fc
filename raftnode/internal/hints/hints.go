// Package hints remembers the IP address from which each member has just called. A replaced pod keeps its name and gets
// a new IP address, and DNS caches return the old one for half a minute. A hint is never stored, and whoever dials
// it must verify the member there. See raftnode/DESIGN.md.
package hints

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// ttl is for how long a call counts. A running member calls every other about once a second.
	ttl = 5 * time.Second
	// silence is how long the previous source must have been quiet before a new one is used.
	silence = 3 * time.Second
	// A source that calls again within overlap after another took its place shows two processes with one name, such as
	// a cloned machine. Only DNS can choose between them, so there is no hint for the time of distrust.
	overlap, distrust = 10 * time.Second, time.Minute
)

// Hint is a member and where it has called from. It travels between nodes as JSON.
type Hint struct {
	Node, Incarnation string
	IP                netip.Addr
}

// Table has the hints by advertised address. The zero value is ready and safe for concurrent use; nil has no hints.
type Table struct {
	mu      sync.Mutex
	entries map[string]*entry
	missed  atomic.Bool // a dial has failed since the others were last asked
}

type call struct {
	Hint
	at time.Time
}

type entry struct {
	last, previous call
	usableFrom     time.Time
	// elsewhere is set if the member listens at another IP address than this source: there is NAT, a sidecar or a clone.
	elsewhere bool
}

// Applies reports whether an address can have a hint. An IP address cannot: no cache is to blame if it fails.
func (t *Table) Applies(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	_, err := netip.ParseAddr(host)
	return t != nil && host != "" && err != nil
}

// Called notes a call of the member that the Raft configuration has at address.
func (t *Table) Called(address string, h Hint) { t.note(address, call{h, time.Now()}) }

func (t *Table) note(address string, c call) {
	if !t.Applies(address) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entries[address]
	if e == nil {
		e = t.add(address)
	}
	if !c.at.After(e.last.at) {
		return
	}
	if c.Hint != e.last.Hint {
		from := e.last.at.Add(silence)
		if c.Hint == e.previous.Hint && c.at.Sub(e.previous.at) < overlap {
			from = c.at.Add(distrust)
		}
		if from.After(e.usableFrom) {
			e.usableFrom = from
		}
		e.previous, e.elsewhere = e.last, false
	}
	e.last = c
}

// add makes an entry, and drops those of members that have stopped calling.
func (t *Table) add(address string) *entry {
	if t.entries == nil {
		t.entries = make(map[string]*entry)
	}
	for old, e := range t.entries {
		if time.Since(e.last.at) > distrust {
			delete(t.entries, old)
		}
	}
	t.entries[address] = new(entry)
	return t.entries[address]
}

func (e *entry) usable() bool {
	return e != nil && !e.elsewhere && time.Since(e.last.at) < ttl && !time.Now().Before(e.usableFrom)
}

// For returns the hint for an advertised address.
func (t *Table) For(address string) (h Hint, found bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.entries[address]; e.usable() {
		return e.last.Hint, true
	}
	return h, false
}

// Doubts reports whether a second process may run under an advertised address.
func (t *Table) Doubts(address string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entries[address]
	return e != nil && (e.elsewhere || time.Now().Before(e.usableFrom))
}

// Reached notes who has responded to a dial of an advertised address, even with a refusal, and at which IP address.
func (t *Table) Reached(address string, h Hint) {
	if !t.Applies(address) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.entries[address]; e != nil && e.last.Node == h.Node && e.last.IP != h.IP {
		e.elsewhere = true
	}
}

// Missed notes that a dial has failed, so that Run asks the others.
func (t *Table) Missed() { t.missed.Store(true) }

// IPOf is the IP address of one end of a connection, invalid if it has none.
func IPOf(a net.Addr) netip.Addr {
	parsed, _ := netip.ParseAddrPort(a.String())
	return parsed.Addr().Unmap()
}
