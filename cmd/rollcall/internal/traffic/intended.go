package traffic

import (
	"context"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// instanceChange is what a command is about to do to an instance.
type instanceChange struct {
	change apiv1.PlannedChange
	undo   []apiv1.PlannedChange
	// repair says that it only brings traffic back.
	repair bool
}

// plannedOverride replaces the override of a key. Without any value it removes that.
func plannedOverride(key apiv1.InstanceKey, values apiv1.OverrideValues) apiv1.PlannedChange {
	return apiv1.PlannedChange{Override: &apiv1.PlannedOverride{InstanceKey: key, OverrideValues: values}, Remove: inspect.Overridden(values, nil) == ""}
}

func (c instanceChange) plan(ctx context.Context, s *cli.Session, detail bool) (*plans.Plan, error) {
	return plans.Ask(ctx, s, apiv1.PlanRequest{Changes: []apiv1.PlannedChange{c.change}, Detail: detail}, c.repair)
}

// review gets the plan of a change that follows. It notes the warnings, and fails at a stop.
func (c instanceChange) review(ctx context.Context, s *cli.Session) (*plans.Plan, error) {
	plan, err := c.plan(ctx, s, false)
	if err != nil {
		return nil, err
	}
	plan.Undo = c.undo
	return plan, plan.Review()
}

// print does what --dry-run asks for.
func (c instanceChange) print(ctx context.Context, s *cli.Session) error {
	plan, err := c.plan(ctx, s, true)
	if err != nil {
		return err
	}
	return printPlan(s, plan)
}

// changeOf takes the values of the override with the edit.
func (e *edit) changeOf(in apiv1.Instance, values apiv1.OverrideValues, keepsDrain bool) instanceChange {
	if keepsDrain {
		values.Enabled = new(false)
	}
	c := instanceChange{change: plannedOverride(in.InstanceKey, values)}
	if e.removes() {
		values.Enabled = nil
	}
	if e.zeroesWeight() {
		values.Weight = nil
	}
	if e.removes() || e.zeroesWeight() {
		c.undo = []apiv1.PlannedChange{plannedOverride(in.InstanceKey, values)}
	} else {
		c.repair = drained(overrideOf(in)) && !keepsDrain
	}
	return c
}

// endOf is the end of a drain, or with whole that of the override, and then also of the edit if the instance is edited.
func endOf(old apiv1.Override, whole, edited bool) instanceChange {
	rest := old.OverrideValues
	if drained(old) {
		rest.Enabled = nil
	}
	change := plannedOverride(old.InstanceKey, rest)
	if whole {
		change.Remove = true
		change.Override.EndsEdit = edited
	}
	return instanceChange{change: change, repair: !whole || drained(old)}
}

func drained(o apiv1.Override) bool { return o.Enabled != nil && !*o.Enabled }
