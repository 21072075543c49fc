package health

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/health/lease"
	"github.com/rollcall-io/rollcall/health/propose"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// batchItems is how many flips or evictions go into one command.
const batchItems = 512

// expireLoop proposes what the scanner found due, flips before evictions, each batch after
// a proof of leadership. One batch is in flight at a time, and the proposer gives
// background work its share of the log: however many are due, clients are not pushed out.
func (t *leaderTerm) expireLoop(ctx context.Context) {
	failing := false
	for {
		select {
		case <-ctx.Done():
			return
		case d := <-t.due:
			err := t.expire(ctx, d)
			if err != nil && ctx.Err() == nil {
				t.metrics.dropped.Inc()
				if !failing { // once, not at every scan for as long as it lasts
					t.log.Warn("expiry put off until leadership is proven and the log takes it", "term", t.number, "err", err)
				}
			}
			failing = err != nil
		}
	}
}

func (t *leaderTerm) expire(ctx context.Context, d dueLeases) error {
	for chunk := range slices.Chunk(d.flips, batchItems) {
		if err := t.flip(ctx, chunk, d.at); err != nil {
			return err
		}
	}
	for chunk := range slices.Chunk(d.evicts, batchItems) {
		if err := t.evict(ctx, chunk, d.at); err != nil {
			return err
		}
	}
	return nil
}

func (t *leaderTerm) flip(ctx context.Context, numbers []uint32, at time.Duration) error {
	if err := t.proposer.Verify(ctx); err != nil {
		return err
	}
	claims := t.table.ClaimFlips(numbers, at)
	if len(claims) == 0 {
		return nil
	}
	items := make([]command.HealthItem, len(claims))
	for i, c := range claims {
		items[i] = command.HealthItem{Lease: c.Ref.Number, Grant: c.Ref.Grant}
	}
	res, err := t.proposer.Propose(withAges(ctx, claims, at), command.HealthBatch{Term: t.number, Items: items})
	if err != nil && !propose.Settled(err) {
		return err // the term is over, and the table with it
	}
	t.table.ReleaseFlips(claims)
	if err != nil {
		return err
	}
	t.metrics.flipsDown.Add(float64(len(items) - res.Skipped))
	t.metrics.skipped.Add(float64(res.Skipped))
	t.log.Info("instances unhealthy", "count", len(items)-res.Skipped, "first", t.nameOf(items[0].Lease))
	return nil
}

func (t *leaderTerm) evict(ctx context.Context, numbers []uint32, at time.Duration) error {
	if err := t.proposer.Verify(ctx); err != nil {
		return err
	}
	claims := t.table.ClaimEvicts(numbers, at)
	if len(claims) == 0 {
		return nil
	}
	items := make([]registry.LeaseRef, len(claims))
	for i, c := range claims {
		items[i] = c.Ref
	}
	first := t.nameOf(items[0].Number)
	res, err := t.proposer.Propose(withAges(ctx, claims, at), command.EvictBatch{Term: t.number, Items: items})
	if err != nil && !propose.Settled(err) {
		return err
	}
	t.table.ReleaseEvicts(claims)
	if err != nil {
		return err
	}
	t.metrics.evictions.Add(float64(len(items) - res.Skipped))
	t.metrics.skipped.Add(float64(res.Skipped))
	t.log.Info("instances evicted", "count", len(items)-res.Skipped, "first", first)
	return nil
}

// withAges notes for the timeline how long each claimed lease was silent at the scan.
func withAges(ctx context.Context, claims []lease.Claim, at time.Duration) context.Context {
	ages := make([]uint32, len(claims))
	for i, c := range claims {
		ages[i] = uint32(min(c.Age(at).Milliseconds(), math.MaxUint32))
	}
	return note.With(ctx, command.Note{SilentMs: ages})
}

// nameOf names the instance behind a lease, for logs.
func (t *leaderTerm) nameOf(number uint32) string {
	l, found := t.state.Lease(number)
	if !found {
		return "gone"
	}
	return l.Key.String()
}
