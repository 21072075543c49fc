package bridge

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// keeperTick is how often a keeper looks for beats that are due.
const keeperTick = time.Second

// keeper sends the beats of the mirrors in one registry. It runs beside the rounds, so that
// neither a slow source nor the rate limit lets mirrors expire.
type keeper struct {
	target Registry

	mu      sync.Mutex
	period  time.Duration
	mirrors map[apiv1.InstanceKey]kept
	err     error
}

type kept struct {
	plan.Instance
	renewed time.Time
}

// set replaces the mirrors. Those that are new to the keeper are due at once.
func (k *keeper) set(mirrors []plan.Instance, period time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	next := make(map[apiv1.InstanceKey]kept, len(mirrors))
	for _, m := range mirrors {
		next[m.InstanceKey] = kept{m, k.mirrors[m.InstanceKey].renewed}
	}
	k.mirrors, k.period = next, period
}

// add adds a mirror that was created after the last set.
func (k *keeper) add(mirror plan.Instance) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.mirrors[mirror.InstanceKey] = kept{mirror, time.Now()}
}

func (k *keeper) problem() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.err
}

func (k *keeper) run(ctx context.Context) {
	for clock.Sleep(ctx, keeperTick) {
		due := k.due()
		failures := make([]error, len(due))
		_ = api.Each(ctx, due, func(ctx context.Context, i int, key apiv1.InstanceKey) error { // fails only with ctx
			failures[i] = k.renew(ctx, key)
			return nil
		})
		k.mu.Lock()
		k.err = cmp.Or(failures...)
		k.mu.Unlock()
	}
}

func (k *keeper) due() (keys []apiv1.InstanceKey) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for key, m := range k.mirrors {
		if time.Since(m.renewed) >= k.period {
			keys = append(keys, key)
		}
	}
	return keys
}

// renew sends a beat, unless a round has dropped the mirror since it became due.
func (k *keeper) renew(ctx context.Context, key apiv1.InstanceKey) error {
	k.mu.Lock()
	m, found := k.mirrors[key]
	k.mu.Unlock()
	if !found {
		return nil
	}
	err := k.target.Beat(ctx, m.Instance)
	k.mu.Lock()
	defer k.mu.Unlock()
	if m, found = k.mirrors[key]; found && err == nil {
		k.mirrors[key] = kept{m.Instance, time.Now()}
	}
	return err
}
