package fsm

import (
	"fmt"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func hex(d registry.Digest) string { return fmt.Sprintf("%x", d[:]) }

// ringSize is how many entries back a DigestCheck can look.
const ringSize = 4096

// ring keeps the digest after each of the last entries.
type ring struct {
	entries [ringSize]struct {
		index uint64
		sum   state.Sum
	}
	next int

	// divergedAt is the index at which a DigestCheck found another digest, 0 for never.
	// It belongs to this node and is no part of the state.
	divergedAt uint64
}

func (r *ring) add(index uint64, s state.Sum) {
	r.entries[r.next].index, r.entries[r.next].sum = index, s
	r.next = (r.next + 1) % ringSize
}

func (r *ring) at(index uint64) (s state.Sum, found bool) {
	for i := range r.entries {
		if r.entries[i].index == index {
			return r.entries[i].sum, index != 0
		}
	}
	return state.Sum{}, false
}

// Digest is the digest over all replicated state and the index that it belongs to.
func (f *FSM) Digest() (index uint64, d registry.Digest) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.Index, f.state.Sum.Digest()
}

// Diverged tells whether a digest check found this node's state to differ from the
// leader's, and at which index. Only a restored snapshot ends it.
func (f *FSM) Diverged() (index uint64, yes bool) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.ring.divergedAt, f.ring.divergedAt != 0
}

// check compares the leader's digest with this node's own. It never touches state.
func (f *FSM) check(c command.DigestCheck) {
	own, found := f.ring.at(c.At)
	switch {
	case !found:
		f.metrics.DigestUnknown.Inc()
	case own.Digest() == c.Digest:
		f.metrics.DigestEqual.Inc()
	default:
		if f.ring.divergedAt == 0 {
			f.ring.divergedAt = c.At
		}
		f.metrics.DigestDiffers.Inc()
		f.log.Error("state differs from the leader's: remove this node's data and let it join again",
			"index", c.At, "own", hex(own.Digest()), "leader", hex(c.Digest))
	}
}

// DigestAt is the digest after the entry at index, if that is among the last 4096 applied.
func (f *FSM) DigestAt(index uint64) (d registry.Digest, found bool) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	sum, found := f.ring.at(index)
	return sum.Digest(), found
}

// EachServiceDigest hashes the settings and instances of every service and calls visit with
// the result, outside the lock. It takes about as long as writing a snapshot.
func (i Inspector) EachServiceDigest(visit func(*registry.Service, registry.Digest)) {
	var record []byte
	all := i.services()
	for _, namespace := range all.Namespaces() {
		for _, svc := range all.Services(namespace) {
			record = codec.AppendService(record[:0], svc)
			sum := state.HashOf(record)
			for _, in := range svc.Instances() {
				record = codec.AppendInstance(record[:0], svc.Key, in)
				if e := in.Edit(); e != nil {
					record = codec.AppendEdit(record, e)
				}
				if o := in.Override(); o != nil {
					record = codec.AppendOverride(record, o)
				}
				sum.Add(state.HashOf(record))
			}
			visit(svc, sum.Digest())
		}
	}
}
