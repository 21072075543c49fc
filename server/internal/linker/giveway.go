package linker

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
	"github.com/rollcall-io/rollcall/registry"
)

// giveWay removes mirrored instances while local clients are running out of the state budget. Each mirror frees its share. Services
// that nobody borrows go first, and the largest before others. The last serving instance of a borrowed service goes last.
func (k *keeper) giveWay(ctx context.Context) error {
	excess := k.shareOf(k.opts.Limits.MirrorExcess())
	if excess <= 0 {
		return nil
	}
	services, _ := k.opts.State.ServicesAt(k.namespace)
	keeps := map[*registry.Service]int{}
	for _, svc := range services {
		if k.needs(svc.Key) {
			keeps[svc] = 1
		}
	}
	slices.SortStableFunc(services, func(a, b *registry.Service) int { return cmp.Or(keeps[a]-keeps[b], b.Len()-a.Len()) })
	b := k.newBatch()
	for _, spare := range []bool{true, false} {
		for _, svc := range services {
			kept := -1
			if keeps[svc] > 0 {
				kept = slices.IndexFunc(svc.Instances(), outbox.Usable)
			}
			for i, in := range svc.Instances() {
				if excess <= 0 || spare == (i == kept) {
					continue
				}
				excess -= usage.Instance(&in.Registered().Spec)
				k.record.Add(mirror.Gaps{Missing: 1, In: mirror.Bit(svc.Key.Grouped)})
				if err := b.remove(ctx, svc, in); err != nil {
					return err
				}
			}
		}
	}
	if b.changes == 0 {
		return nil
	}
	k.log.Warn("mirrored instances give way to local clients: raise --state-budget", "instances", b.changes)
	k.record.Problem = cmp.Or(k.record.Problem, "there is no room under "+b.room.Limit)
	return b.commit(ctx)
}

// needs reports whether a mirrored service has a borrower without a serving instance of its own.
func (l *Linker) needs(k registry.ServiceKey) bool {
	for borrower := range l.opts.Records.Fallbacks().Borrowers(k) {
		if !outbox.Serves(l.opts.State.Service(borrower)) {
			return true
		}
	}
	return false
}

// untilPressed returns a context that ends when the mirror must give way, so that local clients do not wait for the other cluster. Call stop.
func (k *keeper) untilPressed(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		defer cancel()
		for clock.Sleep(ctx, lookPause) {
			applied := k.opts.State.Applied()
			if k.shareOf(k.opts.Limits.MirrorExcess()) > 0 || k.opts.State.WaitApplied(ctx, applied+1) != nil {
				return
			}
		}
	})
	return ctx, func() {
		cancel()
		watch.Wait()
	}
}

// shareOf is this mirror's part of some bytes, by its size among all mirrors.
func (k *keeper) shareOf(bytes int64) int64 {
	if bytes <= 0 {
		return 0
	}
	var own, all int64
	for _, m := range k.opts.Records.Mirrors() {
		held := k.opts.Limits.MirrorRoom(m.Namespace).Held
		all += held.Bytes
		if m.Namespace == k.namespace && held.Instances > 0 {
			own = held.Bytes
		}
	}
	return int64(float64(bytes) * float64(own) / float64(max(all, 1)))
}
