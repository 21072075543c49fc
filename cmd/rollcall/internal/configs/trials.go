package configs

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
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

// withCanaries adds the warning of lost canaries to a step that spreads a gray text, if its plan has not judged them. A
// plan of many changes runs out of time, and an older node judges fewer kinds of change.
func (s session) withCanaries(ctx context.Context, step apiv1.ConfigStep) apiv1.ConfigStep {
	if step.Canaries != nil || step.Deletes() || step.Hidden {
		return step
	}
	sameText := step.Replaces != nil && step.Replaces.MD5 == step.MD5
	widens := isBeta(step.Gray) && sameText
	spreads := widens || step.Action == apiv1.ConfigPromote
	besideBeta := slices.ContainsFunc(step.Stays, func(stay apiv1.ConfigStay) bool { return stay.Name == config.BetaName })
	maySpread := step.Gray == nil && besideBeta && !sameText && step.Action != apiv1.ConfigRollback
	if !spreads && !maySpread {
		return step
	}
	trial := s.trial(ctx, step.ConfigKey, trialOf(step))
	loss := warningOf(trial, apiv1.WarnLostCanary)
	if trial.Canaries == nil {
		loss = "the node cannot check canaries. rollcall configs listeners shows who has the gray content"
	}
	otherText := trial.MD5 != "" && trial.MD5 != step.MD5
	if loss != "" && !otherText {
		step.Warnings = append(slices.Clone(step.Warnings), apiv1.ConfigWarning{Code: apiv1.WarnLostCanary, Message: loss})
	}
	return step
}

// trialOf names the gray content whose text a step spreads.
func trialOf(step apiv1.ConfigStep) string {
	if step.Action == apiv1.ConfigPromote && step.Source != nil {
		return step.Source.GrayName()
	}
	return config.BetaName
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

func isBeta(gray *apiv1.ConfigGray) bool { return gray != nil && gray.Name == config.BetaName }
