package configs

import (
	"context"
	"fmt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// formalKeys are the targets for which the file has a formal content, also one that cannot be taken.
func (from *source) formalKeys(sel selection) map[apiv1.ConfigKey]bool {
	keys := map[apiv1.ConfigKey]bool{}
	for _, op := range from.ops {
		if op.Gray.Name == "" {
			keys[apiv1.ConfigKey(sel.target(op.Key))] = true
		}
	}
	for _, u := range from.unread {
		if u.gray == "" {
			keys[apiv1.ConfigKey(sel.target(u.key))] = true
		}
	}
	return keys
}

// guardGrays skips the gray contents of an import that must not reach clients: those whose formal content is
// skipped, and without overwrite those of a configuration that exists, where the gray release may have ended.
func (b *batch) guardGrays(ctx context.Context, hasFormal map[apiv1.ConfigKey]bool, overwrite bool) error {
	formal := map[apiv1.ConfigKey]string{}
	for _, e := range b.entries {
		if e.change.Gray == nil {
			formal[keyOf(e.change)] = e.step.Outcome
		}
	}
	existing := existingKeys{api: b.API, listed: map[string]bool{}, keys: map[apiv1.ConfigKey]bool{}}
	due := len(b.due())
	for i, e := range b.entries {
		if e.change.Gray == nil || !e.step.Changes() {
			continue
		}
		k, step := keyOf(e.change), &b.entries[i].step
		switch outcome := formal[k]; {
		case outcome == apiv1.StepSkipped:
			leaveOut(step, apiv1.StepSkipped, "its formal content is skipped")
		case outcome == apiv1.StepRefused, outcome == "" && hasFormal[k]:
			leaveOut(step, apiv1.StepRefused, "its formal content is skipped")
		case overwrite:
		case step.Hidden:
			leaveOut(step, apiv1.StepSkipped, "you may not read the configuration, so it may exist without it")
		default:
			if exists, err := existing.has(ctx, k); err != nil {
				return err
			} else if exists {
				leaveOut(step, apiv1.StepSkipped, "the configuration exists without it, so that gray release may have ended")
			}
		}
		if step.Outcome == apiv1.StepCreated {
			step.Warnings = append(step.Warnings, apiv1.ConfigWarning{Code: apiv1.WarnNote,
				Message: fmt.Sprintf("this starts a gray release: its clients (%s) get it instead of the formal content", audience(*e.change.Gray))})
		}
	}
	if len(b.due()) == due {
		return nil
	}
	rest, err := b.planAgain(ctx) // what is left out must stop nothing
	b.planned.Consent, b.planned.WaitStops = rest.Consent, rest.WaitStops
	return err
}

func leaveOut(step *apiv1.ConfigStep, outcome, reason string) {
	step.Outcome, step.Reason, step.Listeners, step.Stays, step.Warnings = outcome, reason, nil, nil, nil
	if outcome == apiv1.StepRefused {
		step.Error = &apiv1.Error{Code: apiv1.CodeInvalid, Message: reason}
	}
}

// existingKeys finds the configurations that have any content. It lists each namespace once.
type existingKeys struct {
	api    *api.Client
	listed map[string]bool
	keys   map[apiv1.ConfigKey]bool
}

func (e existingKeys) has(ctx context.Context, k apiv1.ConfigKey) (bool, error) {
	if !e.listed[k.Namespace] {
		all, err := api.List[apiv1.ConfigSummary](ctx, e.api, api.Path("configs"), api.Query("namespace", k.Namespace))
		if err != nil {
			return false, err
		}
		for _, c := range all {
			e.keys[c.ConfigKey] = true
		}
		e.listed[k.Namespace] = true
	}
	return e.keys[k], nil
}
