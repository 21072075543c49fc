package health

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/health/forward"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// applyTimeout bounds the wait for the sender's applied index. It is shorter than the
// sender's own, so that the sender learns the reason.
const applyTimeout = 500 * time.Millisecond

// HandleBeats is the leader's side of a batch: it waits until this node has applied
// what the sender had, and gives a verdict for each beat. The beats count from the
// moment when it judges them. ErrNotLeader when this node has no complete table, or lost
// it meanwhile, or when it lacks an instance and no majority confirms that it leads; the
// sender then keeps the beats.
func (m *Monitor) HandleBeats(ctx context.Context, b liveness.BeatBatch) (liveness.BeatAnswer, error) {
	t := m.term.Load()
	if t == nil {
		return liveness.BeatAnswer{}, registry.ErrNotLeader
	}
	if b.Applied > m.state.Applied() {
		if err := m.waitApplied(ctx, b.Applied); err != nil {
			return liveness.BeatAnswer{}, fmt.Errorf("heartbeats of %s: wait for index %d: %w", b.Node, b.Applied, err)
		}
	}
	a := t.judge(b) // the known instances do not wait for the check
	if slices.ContainsFunc(a.Keys, absent) {
		if !t.confirmed(ctx) {
			return liveness.BeatAnswer{}, registry.ErrNotLeader
		}
		a.Keys = t.judge(liveness.BeatBatch{Keys: b.Keys}).Keys
	}
	a.Silent, a.HasSilent = t.silentFor(b.Node)
	a.Term = t.number
	if m.term.Load() != t {
		return liveness.BeatAnswer{}, registry.ErrNotLeader
	}
	return a, nil
}

func (m *Monitor) waitApplied(ctx context.Context, index uint64) error {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	return m.state.WaitApplied(ctx, index)
}

// judge is the collector's way to this node's own table.
func (m *Monitor) judge() forward.Judge {
	if t := m.term.Load(); t != nil {
		return t.judge
	}
	return nil
}

// judge gives a verdict for each beat of a batch.
func (t *leaderTerm) judge(b liveness.BeatBatch) liveness.BeatAnswer {
	now := t.table.Now()
	verdicts := make([]liveness.Verdict, len(b.Leases)+len(b.Keys))
	a := liveness.BeatAnswer{Leases: verdicts[:len(b.Leases)], Keys: verdicts[len(b.Leases):]}
	for i, ref := range b.Leases {
		a.Leases[i] = t.table.Beat(ref, now)
	}
	for i, key := range b.Keys {
		a.Keys[i] = t.verdict(registry.LeaseRef{}, key, now)
	}
	return a
}

// absent reports whether a verdict rests on the leader not having the instance.
func absent(v liveness.Verdict) bool {
	return v == liveness.BeatUnknown || v == liveness.BeatTombstoned
}

// confirmed reports whether a majority still follows this leader; it blocks for that check. One that was
// paused or cut off lacks what its successor registered, and a client that is told so registers again,
// which replaces what an operator has changed since. Judge again afterwards: a registration may have arrived.
func (t *leaderTerm) confirmed(ctx context.Context) bool { return t.proposer.Verify(ctx) == nil }

// verdict judges the beat of a lease, or of a key when ref is zero.
func (t *leaderTerm) verdict(ref registry.LeaseRef, key registry.InstanceKey, now time.Duration) liveness.Verdict {
	if ref.Number != 0 {
		return t.table.Beat(ref, now)
	}
	// The lease may be granted anew between the lookup and the beat.
	for range 3 {
		in := t.state.Instance(key)
		switch {
		case in == nil:
			if until, found := t.state.Tombstone(key); found && t.opts.WallMs() < until {
				return liveness.BeatTombstoned
			}
			return liveness.BeatUnknown
		case !beats(in):
			return liveness.BeatRenewed
		}
		if v := t.table.Beat(in.LeaseRef(), now); v != liveness.BeatStale {
			return v
		}
	}
	return liveness.BeatStale
}
