package lease

import (
	"time"

	"github.com/rollcall-io/rollcall/registry/liveness"
)

// maxDue bounds what one scan hands on of each sort; the next scan finds the rest.
const maxDue = 32 * 512 // entries of the log

// maxCandidates bounds the leases that a scan notes as candidates for the list of silent ones.
const maxCandidates = 4 * liveness.MaxSilentLeases

// maxFuture is how far ahead of a scan a beat may be stamped. Beats that come between a
// pause and its discovery are stamped with the pause in them; they are brought back.
const maxFuture = time.Second

// Findings is what one scan saw. It is reused from scan to scan.
type Findings struct {
	// NoEvict keeps the scan from finding evictions: what is due for one is flipped then.
	NoEvict bool
	// At is the lease time that everything was judged by.
	At time.Duration
	// Flips and Evicts are the numbers of leases that are due, at most maxDue each.
	Flips  []uint32
	Evicts []uint32
	// Doomed counts the leases that would be evicted within one of their beat timeouts if
	// nobody beat again.
	// DoomedLeases are the first maxDue of them.
	Doomed       int
	DoomedLeases []uint32
	// Silent counts the silent leases, see silenceOf. Candidates lists the first maxCandidates
	// of those that are silent, or may be by the time that somebody asks, or were taken over
	// with an age. Sample are some of the others without a beat since the take-over.
	Silent     int
	Candidates []uint32
	Sample     []uint32
	// Held counts the leases that the storm guard holds.
	Held int
	// unseen counts what Sample is drawn from; draw is the state of its random numbers.
	unseen uint32
	draw   uint32
}

func (f *Findings) reset(at time.Duration) {
	f.At, f.Doomed, f.Silent, f.Held, f.unseen = at, 0, 0, 0, 0
	f.DoomedLeases = f.DoomedLeases[:0]
	f.Flips, f.Evicts, f.Candidates, f.Sample = f.Flips[:0], f.Evicts[:0], f.Candidates[:0], f.Sample[:0]
}

// sample notes a lease without a beat since the take-over, as one of liveness.MaxSilentLeases that are
// drawn by lot when there are more. Were the first ones taken, a dead instance with a
// high number would never be noted by leaders that don't live for an interval.
func (f *Findings) sample(number uint32) {
	f.unseen++
	if len(f.Sample) < liveness.MaxSilentLeases {
		f.Sample = append(f.Sample, number)
		return
	}
	f.draw = f.draw*1664525 + 1013904223
	if i := uint64(f.draw) * uint64(f.unseen) >> 32; i < liveness.MaxSilentLeases {
		f.Sample[i] = number
	}
}

// Scan judges every lease at lease time now. It changes nothing.
func (t *Table) Scan(now time.Duration, f *Findings) {
	f.reset(now)
	left := t.slots.top.Load()
	for i, p := range t.slots.all() {
		n := min(left, pageSize)
		left -= n
		first := uint32(i) * pageSize
		for j := range n {
			s := &p.scanned[j]
			state := s.state.Load()
			if state&flagUsed == 0 {
				continue
			}
			seen := s.seen.Load()
			age := now - time.Duration(seen)
			if age > intervalOf(state)-IntervalUnit || seen <= int64(t.rules.start) {
				t.judge(f, first+j, p.slot(j), state, age)
			} else if age < -maxFuture {
				s.seen.CompareAndSwap(seen, int64(now))
			}
		}
	}
}

func (t *Table) judge(f *Findings, number uint32, s slot, state uint32, age time.Duration) {
	switch unseen := f.At - age; {
	case age > intervalOf(state) || unseen < t.rules.start:
		if len(f.Candidates) < maxCandidates {
			f.Candidates = append(f.Candidates, number)
		}
	case unseen == t.rules.start:
		f.sample(number)
	}
	if age > silenceOf(state) {
		f.Silent++
		if age > s.deleteTimeout()-s.beatTimeout() {
			f.Doomed++
			if len(f.DoomedLeases) < maxDue {
				f.DoomedLeases = append(f.DoomedLeases, number)
			}
		}
	}
	if state&flagHeld != 0 {
		f.Held++
	}
	switch {
	case state&flagEvicting != 0:
	case !f.NoEvict && t.rules.evictable(s, number, state, age, f.At):
		if len(f.Evicts) < maxDue {
			f.Evicts = append(f.Evicts, number)
		}
	case t.rules.flippable(s, number, state, age, f.At):
		if len(f.Flips) < maxDue {
			f.Flips = append(f.Flips, number)
		}
	}
}
