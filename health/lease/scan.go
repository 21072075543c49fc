package lease

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/liveness"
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
	// unseen counts what Sample is drawn from, and next is the count at which one is taken, in
	// parts of liveness.MaxSilentLeases. seed is the state of the random numbers.
	unseen, next uint64
	seed         uint32
}

func (f *Findings) reset(at time.Duration) {
	f.At, f.Doomed, f.Silent, f.Held, f.unseen, f.next = at, 0, 0, 0, 0, 0
	f.DoomedLeases = f.DoomedLeases[:0]
	f.Flips, f.Evicts, f.Candidates, f.Sample = f.Flips[:0], f.Evicts[:0], f.Candidates[:0], f.Sample[:0]
}

// sample notes a lease without a beat since the take-over, as one of liveness.MaxSilentLeases that are
// drawn by lot when there are more. Were the first ones taken, a dead instance with a
// high number would never be noted by leaders that don't live for an interval.
func (f *Findings) sample(number uint32) {
	if f.unseen++; f.unseen*liveness.MaxSilentLeases >= f.next {
		f.take(number)
	}
}

// take is reservoir sampling with skips: of k places, the nth lease must get one with a chance of k/n,
// so the next is taken n/k leases later on average.
func (f *Findings) take(number uint32) {
	if len(f.Sample) < liveness.MaxSilentLeases {
		f.Sample = append(f.Sample, number)
		f.next += liveness.MaxSilentLeases
		return
	}
	f.Sample[f.below(liveness.MaxSilentLeases)] = number
	f.next += f.below(2 * f.unseen)
}

// below is a pseudo-random number under n, which has at most 32 bits.
func (f *Findings) below(n uint64) uint64 {
	f.seed = f.seed*1664525 + 1013904223
	return uint64(f.seed) * n >> 32
}

// Scan judges every lease at lease time now. It changes nothing.
func (t *Table) Scan(now time.Duration, f *Findings) {
	f.reset(now)
	t.refilling.Store(false)
	left := t.slots.top.Load()
	for i, p := range t.slots.all() {
		n := min(left, pageSize)
		left -= n
		t.scanPage(f, uint32(i)*pageSize, p.scanned[:n])
	}
}

// scanPage judges the slots from number first on.
func (t *Table) scanPage(f *Findings, first uint32, slots []scanned) {
	now, start := f.At, int64(t.rules.start)
	for i := range slots {
		s, number := &slots[i], first+uint32(i)
		state, seen := s.state.Load(), s.seen.Load()
		switch age := now - time.Duration(seen); {
		case state&flagUsed == 0:
		case age > intervalOf(state)-IntervalUnit || seen < start:
			t.rules.judge(f, number, t.slots.at(number), state, age)
		case seen == start: // all of them after an election
			f.sample(number)
		case age < -maxFuture:
			s.seen.CompareAndSwap(seen, int64(now))
		}
	}
}

func (r *rules) judge(f *Findings, number uint32, s slot, state uint32, age time.Duration) {
	switch unseen := f.At - age; {
	case age > intervalOf(state) || unseen < r.start:
		if len(f.Candidates) < maxCandidates {
			f.Candidates = append(f.Candidates, number)
		}
	case unseen == r.start:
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
	case !f.NoEvict && r.evictable(s, number, state, age, f.At):
		if len(f.Evicts) < maxDue {
			f.Evicts = append(f.Evicts, number)
		}
	case r.flippable(s, number, state, age, f.At):
		if len(f.Flips) < maxDue {
			f.Flips = append(f.Flips, number)
		}
	}
}
