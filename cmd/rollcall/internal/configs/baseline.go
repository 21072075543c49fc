package configs

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// This file serves a node of 1.4.0, as one meets during an upgrade. It decides nothing, so a newer node's functions run here.

// completePlan gives the plan of such a node its stops. decide is configplan.Decide or DecideApproval.
func (s session) completePlan(ctx context.Context, plan *apiv1.ConfigPlan, decide func(*apiv1.ConfigPlan)) error {
	if plan.Stops != nil {
		return nil
	}
	for _, step := range plan.Steps {
		if len(plan.Unanswered) == 0 || step.Listeners == nil {
			continue
		}
		r, err := s.rollout(ctx, step.ConfigKey, 1)
		if err != nil {
			return err
		}
		plan.Lost = r.Lost
		break
	}
	decide(plan)
	return nil
}

// judgeHere gives the verdicts that such a node does not.
func (s session) judgeHere(ctx context.Context, waits apiv1.ConfigWaits) (out apiv1.ConfigRollouts, _ error) {
	for _, w := range waits.Items {
		r, err := s.rollout(ctx, w.ConfigKey, allListeners)
		if err != nil {
			return out, err
		}
		r.Verdict = new(configplan.Verdict(w.ConfigWait, r))
		out.Items = append(out.Items, r)
	}
	return out, nil
}
