package configs

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// This file obeys the stops of a node's plan.

// deliveryGrace is how long --strict gives a member, or a client that renews its token, to return.
const deliveryGrace = 5 * time.Second

// addStrict adds --strict. more says what else it refuses, and is empty or ends in a space.
func addStrict(cmd *cobra.Command, more string) {
	cmd.Flags().Bool("strict", false, more+"change nothing and exit with 7 if a client that the change is for may not get it")
}

// proposedChange is a change whose plan must pass its stops.
type proposedChange interface {
	// tell prints the first plan, unless that has been done.
	tell()
	// planAgain makes a fresh plan, and leaves the change as it is.
	planAgain(context.Context) (apiv1.ConfigPlan, error)
}

// pass returns nil once a plan has no stop that is not allowed or confirmed. It plans again after a question, which can stay open for minutes.
func (s session) pass(ctx context.Context, c proposedChange, plan apiv1.ConfigPlan) (err error) {
	if err := s.checkReadable(plan.Steps); err != nil {
		return err
	}
	start := time.Now()
	for {
		stops := s.Unmet(s.stopsOf(plan))
		if len(stops) == 0 {
			return nil
		}
		c.tell()
		switch {
		case !s.given("strict"):
			err = s.Pass(exitCodeFor(stops), stops, adviceFor(stops, plan.Steps)...)
		case time.Since(start) > deliveryGrace || slices.ContainsFunc(stops, isLasting):
			err = s.Refuse(exitCodeFor(stops), stops, adviceFor(stops, plan.Steps)...)
		case !clock.Sleep(ctx, time.Second):
			err = ctx.Err()
		}
		if err != nil {
			return err
		}
		if plan, err = c.planAgain(ctx); err != nil {
			return err
		}
	}
}

// confirm asks about a change that has passed its stops, and then looks for those that have come up meanwhile.
func (s session) confirm(ctx context.Context, c proposedChange, shown apiv1.ConfigPlan, question string) error {
	if err := s.Confirm(question); err != nil || s.given("yes") {
		return err
	}
	hasCanaries := slices.ContainsFunc(shown.Steps, func(step apiv1.ConfigStep) bool { return step.Canaries != nil })
	if !hasCanaries && !s.given("strict") {
		return nil
	}
	now, err := c.planAgain(ctx)
	if err != nil {
		return err
	}
	return s.pass(ctx, c, now)
}

// stopsOf takes the lists of a plan that the flags ask for.
func (s session) stopsOf(plan apiv1.ConfigPlan) []apiv1.Stop {
	if !s.given("strict") {
		return plan.Stops
	}
	stops := slices.Concat(plan.Stops, plan.StrictStops)
	if s.given("draft") { // which reaches no client before it is approved
		return slices.DeleteFunc(stops, apiv1.Stop.AboutDelivery)
	}
	if _, waits := s.Wait(); waits {
		return append(stops, plan.WaitStops...)
	}
	return stops
}

func isLasting(stop apiv1.Stop) bool {
	return !stop.AboutDelivery() || stop.Name == apiv1.WarnLeftoverBeta
}

func hasStop(stops []apiv1.Stop, name string) bool {
	return slices.ContainsFunc(stops, func(stop apiv1.Stop) bool { return stop.Name == name })
}

func exitCodeFor(stops []apiv1.Stop) int {
	if hasStop(stops, apiv1.StopNamespaceName) {
		return cli.ExitUsage
	}
	return cli.ExitDiffers
}

// checkReadable tells a caller who may only write that --strict cannot check the clients of a key. A wait would fail after the commit.
func (s session) checkReadable(steps []apiv1.ConfigStep) error {
	i := slices.IndexFunc(steps, func(step apiv1.ConfigStep) bool { return step.Hidden })
	if i < 0 || !s.given("strict") {
		return nil
	}
	k := steps[i].ConfigKey
	if _, waits := s.Wait(); waits {
		return cli.Exitf(cli.ExitDenied, "nothing was changed: --strict --wait needs the permission to read %s, to see its clients", k)
	}
	s.warnOnce("", k, fmt.Sprintf("you may not read %s, so --strict checks only the syntax, and not the clients.", k))
	return nil
}
