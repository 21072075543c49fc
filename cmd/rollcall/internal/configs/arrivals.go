package configs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// rolloutInterval lies between two looks at the listeners.
const rolloutInterval = 200 * time.Millisecond

// arrival is the last look at the clients of a step.
type arrival struct {
	step    apiv1.ConfigStep
	wait    apiv1.KeyedConfigWait
	rollout apiv1.ConfigRollout
	verdict apiv1.ConfigVerdict
}

func (a *arrival) isFinal() bool { return a.verdict.Done || a.verdict.Failure != "" }

// follow looks at each step at least once, and then until its verdict is final or the time is over.
func (s session) follow(ctx context.Context, steps []apiv1.ConfigStep, timeout time.Duration) ([]arrival, error) {
	deadline := time.Now().Add(timeout)
	allowed := slices.DeleteFunc(slices.Clone(doubts), func(name string) bool { return !s.Allows(name) })
	ownBetas := configplan.OwnBetas(steps)
	arrivals := make([]arrival, len(steps))
	var all []*arrival
	for i, step := range steps {
		a := &arrivals[i]
		a.step = step
		a.wait = apiv1.KeyedConfigWait{ConfigKey: step.ConfigKey, OwnBeta: ownBetas[step.ConfigKey], Allow: allowed}
		if step.Action != "" {
			step.Warnings, step.Error = nil, nil
			a.wait.Step = &step
		}
		all = append(all, a)
	}
	// A node asks the members about one key after another, which is slow while one is silent. So all workers get a share.
	share := min(1+len(all)/api.Workers, apiv1.MaxConfigWaits)
	err := api.Each(ctx, slices.Collect(slices.Chunk(all, share)), func(ctx context.Context, _ int, open []*arrival) error {
		for {
			if err := s.lookAt(ctx, open); err != nil {
				return err
			}
			open = slices.DeleteFunc(open, (*arrival).isFinal)
			if len(open) == 0 || time.Until(deadline) <= 0 {
				return nil
			}
			if !clock.Sleep(ctx, rolloutInterval) {
				return ctx.Err()
			}
		}
	})
	return arrivals, err
}

// lookAt renews the verdicts of some steps. A rollout names the first of the listeners that are behind.
func (s session) lookAt(ctx context.Context, open []*arrival) error {
	for len(open) > 0 {
		var waits apiv1.ConfigWaits
		for _, a := range open {
			waits.Items = append(waits.Items, a.wait)
		}
		var got apiv1.ConfigRollouts
		err := s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "rollouts"),
			Query: api.Query("limit", fmt.Sprint(maxNamed)), Body: waits, Repeatable: true, Hold: countTime}, &got)
		if api.Status(err) == http.StatusNotFound {
			got, err = s.judgeHere(ctx, waits)
		}
		if err != nil {
			return err
		}
		unjudged := slices.ContainsFunc(got.Items, func(r apiv1.ConfigRollout) bool { return r.Verdict == nil })
		if unjudged || len(got.Items) == 0 || len(got.Items) > len(open) {
			return errors.New("the node's response has no verdict")
		}
		for i, r := range got.Items {
			open[i].rollout, open[i].verdict = r, *r.Verdict
		}
		open = open[len(got.Items):]
	}
	return nil
}
