package health

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/health/propose"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// recoverMerge is how long recoveries are gathered into one command.
const recoverMerge = 200 * time.Millisecond

// recoverLoop proposes the health of instances that beat again.
func (t *leaderTerm) recoverLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.recoveries.Wait():
		}
		if !clock.Sleep(ctx, recoverMerge) {
			return
		}
		for chunk := range slices.Chunk(t.recoveries.Take(), batchItems) {
			if err := t.recoverBatch(ctx, chunk); err != nil && ctx.Err() == nil {
				t.metrics.dropped.Inc()
				t.log.Warn("recoveries not stored; the next heartbeats retry", "term", t.number, "err", err)
			}
		}
	}
}

func (t *leaderTerm) recoverBatch(ctx context.Context, refs []registry.LeaseRef) error {
	items := t.table.Recoverable(refs)
	if len(items) == 0 {
		return nil
	}
	res, err := t.proposer.Propose(ctx, command.HealthBatch{Term: t.number, Items: items})
	if err != nil && !propose.Settled(err) {
		return err
	}
	t.table.ReleaseRecoveries(refs)
	if err != nil {
		return err
	}
	t.metrics.flipsUp.Add(float64(len(items) - res.Skipped))
	t.metrics.skipped.Add(float64(res.Skipped))
	t.log.Info("instances healthy again", "count", len(items)-res.Skipped, "first", t.nameOf(items[0].Lease))
	return nil
}
