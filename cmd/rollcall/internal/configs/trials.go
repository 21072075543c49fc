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

// This file asks for the verdict on the canaries outside the plan of a change.

// listing is what `configs listeners` prints for scripts.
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

// trials has the plan of a promotion for each gray content of a key.
func (s session) trials(ctx context.Context, k apiv1.ConfigKey) map[string]apiv1.ConfigStep {
	history, err := api.List[apiv1.ConfigVersion](ctx, s.API, api.Path("config", "history"), query(k))
	if err != nil {
		s.Note("Warning: gray releases were not checked: %v", err)
	}
	trials := map[string]apiv1.ConfigStep{}
	for gray := range present(history) {
		if gray != "" {
			trials[gray] = s.trial(ctx, k, gray)
		}
	}
	return trials
}

// trial is the plan of a promotion, or the zero step if the node makes none.
func (s session) trial(ctx context.Context, k apiv1.ConfigKey, gray string) apiv1.ConfigStep {
	c := change(apiv1.ConfigPromote, k)
	c.Gray = &apiv1.ConfigGray{Name: gray}
	body := apiv1.ConfigChanges{Changes: []apiv1.ConfigChange{c}, Allow: []string{apiv1.WarnLaterChange}}
	var plan apiv1.ConfigPlan
	err := s.API.Do(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "plan"), Body: body, Repeatable: true, Hold: countTime}, &plan)
	if err != nil || len(plan.Steps) != 1 {
		return apiv1.ConfigStep{}
	}
	return plan.Steps[0]
}

func (s session) noteTrials(k apiv1.ConfigKey, trials map[string]apiv1.ConfigStep) {
	for _, gray := range slices.Sorted(maps.Keys(trials)) {
		step := trials[gray]
		if step.Canaries == nil {
			s.Note("Warning: %s has the gray content %s, and the node could not check its canaries.", name(k), gray)
			continue
		}
		s.Note("The gray content %s is cached by %s.", gray, output.Count(step.Canaries.Holders, "listener"))
		if loss := warningOf(step, apiv1.WarnLostCanary); loss != "" {
			s.warnOnce("", k, loss)
		}
	}
}
