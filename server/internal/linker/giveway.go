package linker

import (
	"cmp"
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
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
		for key := range k.opts.Records.Fallbacks().Borrowers(svc.Key) {
			if source, _ := k.opts.State.Service(key).Source(); source == svc.Key {
				keeps[svc] = 1
			}
		}
	}
	slices.SortStableFunc(services, func(a, b *registry.Service) int { return cmp.Or(keeps[a]-keeps[b], b.Len()-a.Len()) })
	b := k.newBatch()
	for _, spare := range []bool{true, false} {
		for _, svc := range services {
			kept := -1
			if keeps[svc] > 0 {
				kept = slices.IndexFunc(svc.Instances(), func(in *registry.Instance) bool { return in.Healthy && in.Enabled && in.Weight > 0 })
			}
			for i, in := range svc.Instances() {
				if excess <= 0 || spare == (i == kept) {
					continue
				}
				excess -= usage.Instance(&in.Registered().Spec)
				k.record.Missing++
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
	k.record.Problem = cmp.Or(k.record.Problem, "there is no room under "+b.limit)
	return b.commit(ctx)
}

// shareOf is this mirror's part of some bytes, by its size among all mirrors.
func (k *keeper) shareOf(bytes int64) int64 {
	if bytes <= 0 {
		return 0
	}
	var own, all int64
	for _, m := range k.opts.Records.Mirrors() {
		held, _, _ := k.opts.Limits.MirrorRoom(m.Namespace)
		all += held.Bytes
		if m.Namespace == k.namespace && held.Instances > 0 {
			own = held.Bytes
		}
	}
	return int64(float64(bytes) * float64(own) / float64(max(all, 1)))
}
