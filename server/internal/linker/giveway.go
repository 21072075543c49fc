package linker

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// giveWay removes mirrored instances while local clients are running out of the state budget. Each mirror frees its share, first
// from the services that nobody borrows.
func (k *keeper) giveWay(ctx context.Context) error {
	if err := k.shed(ctx, false); err != nil {
		return err
	}
	if _, required := k.excess(); required > 0 && len(k.opts.Records.Mirrors()) > 1 {
		clock.Sleep(ctx, retryPause) // the other mirrors may free enough
	}
	return k.shed(ctx, true)
}

func (k *keeper) shed(ctx context.Context, evenNeeded bool) error {
	wanted, required := k.excess()
	if required == 0 {
		return nil
	}
	b, freed := k.newBatch(), int64(0)
	leaving := k.candidates()
	for i, c := range leaving {
		if freed >= wanted || c.needed && (!evenNeeded || freed >= required) {
			leaving = leaving[:i]
			break
		}
		freed += usage.Instance(&c.Registered().Spec)
	}
	slices.SortStableFunc(leaving, func(a, b candidate) int { return a.service.Key.Compare(b.service.Key) })
	for _, c := range leaving {
		k.record.Add(mirror.Gaps{Missing: 1, In: mirror.Bit(c.service.Key.Grouped)})
		if err := b.remove(ctx, c.service, c.Instance); err != nil {
			return err
		}
	}
	if b.changes == 0 {
		return nil
	}
	k.log.Warn("mirrored instances are pruned to make room for local clients: raise --state-budget", "instances", b.changes)
	k.record.Problem = cmp.Or(k.record.Problem, "there is no room under "+b.room.Limit)
	return b.commit(ctx)
}

// candidate is a mirrored instance. others is how many serving ones its service keeps when its turn has come.
type candidate struct {
	*registry.Instance
	service *registry.Service
	needed  bool
	others  int
}

// candidates are in the order in which they give way. The longest lists shrink first, so that no service is left to one instance before it must be.
func (k *keeper) candidates() []candidate {
	byNeed := map[bool][]candidate{}
	services, _ := k.opts.State.ServicesAt(k.namespace)
	for _, svc := range services {
		needed, serving := k.needs(svc.Key), 0
		for _, in := range svc.Instances() {
			c := candidate{in, svc, needed, registry.MaxInstances}
			if outbox.Usable(in) {
				c.others, serving = serving, serving+1
			}
			byNeed[needed] = append(byNeed[needed], c)
		}
	}
	for _, all := range byNeed {
		slices.SortFunc(all, func(a, b candidate) int { return b.others - a.others })
	}
	return append(byNeed[false], byNeed[true]...)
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
			if _, required := k.excess(); required > 0 || k.opts.State.WaitApplied(ctx, applied+1) != nil {
				return
			}
		}
	})
	return ctx, func() {
		cancel()
		watch.Wait()
	}
}

// excess is this mirror's part of Limits.MirrorExcess, by its size among all mirrors.
func (k *keeper) excess() (wanted, required int64) {
	wanted, required = k.opts.Limits.MirrorExcess()
	if required == 0 {
		return 0, 0
	}
	var own, all int64
	for _, m := range k.opts.Records.Mirrors() {
		held := k.opts.Limits.MirrorRoom(m.Namespace).Held
		all += held.Bytes
		if m.Namespace == k.namespace && held.Instances > 0 {
			own = held.Bytes
		}
	}
	share := float64(own) / float64(max(all, 1))
	return int64(share * float64(wanted)), int64(share * float64(required))
}
