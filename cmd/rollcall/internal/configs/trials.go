package configs

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// This file lets `configs listeners` tell what the next step of a gray release would find.

// listing is what that command prints for scripts.
type listing struct {
	apiv1.ConfigRollout
	// Canaries are by the name of the gray content.
	Canaries map[string]*apiv1.ConfigCanaries `json:"canaries,omitempty"`
}

func newListing(r apiv1.ConfigRollout, trials map[string]apiv1.ConfigStep) listing {
	l := listing{r, map[string]*apiv1.ConfigCanaries{}}
	for gray, step := range trials {
		l.Canaries[gray] = step.Canaries
	}
	return l
}

// trials has the plan of a promotion for each gray content of a key, or the zero step if the node makes none.
func (s session) trials(ctx context.Context, k apiv1.ConfigKey) map[string]apiv1.ConfigStep {
	history, _ := s.history(ctx, k) // listeners may wait for a key that does not exist
	trials := map[string]apiv1.ConfigStep{}
	for gray := range present(history) {
		if gray == "" {
			continue
		}
		c := change(apiv1.ConfigPromote, k)
		c.Gray = &apiv1.ConfigGray{Name: gray}
		body := apiv1.ConfigChanges{Changes: []apiv1.ConfigChange{c}, Allow: []string{apiv1.WarnLaterChange}}
		var plan apiv1.ConfigPlan
		err := s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "plan"), Body: body, Repeatable: true, Hold: countTime}, &plan)
		trials[gray] = apiv1.ConfigStep{}
		if err == nil && len(plan.Steps) == 1 {
			trials[gray] = plan.Steps[0]
		}
	}
	return trials
}

func (s session) noteTrials(k apiv1.ConfigKey, trials map[string]apiv1.ConfigStep) {
	for _, gray := range slices.Sorted(maps.Keys(trials)) {
		step := trials[gray]
		if step.Canaries == nil {
			s.Note("Warning: %s has the gray content %s, and the node could not check its canaries.", name(k), gray)
			continue
		}
		s.Note("The gray content %s is held by %s.", gray, output.Count(step.Canaries.Holders, "listener"))
		if loss := warningOf(step, apiv1.WarnLostCanary); loss != "" {
			s.warnOnce("", k, loss)
		}
	}
}
