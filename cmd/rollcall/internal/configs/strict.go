package configs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// strictUsage is the part of the help of --strict that all commands share.
const strictUsage = "change nothing and exit with 7 if canaries are lost, or if a client that the change is for cannot get it"

// liveStops are those that a look at the clients decides. The plan's word on them may be old or missing.
var liveStops = []string{apiv1.WarnLeftoverBeta, apiv1.WarnAbsentAddress, apiv1.WarnRefusedClient, stopAbsentMember}

// stopsAt reports whether --strict does not go on after a warning.
func (s session) stopsAt(code string) bool { return s.given("strict") && !s.allows(code) }

// awaitReturn waits while the node says that it has just restarted, so that --strict does not plan with only some of the clients.
// It reports whether it has waited, and leaves errors to the requests that follow.
func (s session) awaitReturn(ctx context.Context, k apiv1.ConfigKey) (waited bool) {
	for s.stopsAt(stopAbsentMember) {
		r, err := s.rollout(ctx, k, 1)
		if err != nil || !r.Returning {
			break
		}
		if !waited {
			s.Note("The node has just restarted. Waiting up to 20 s for its clients to return.")
		}
		waited = true
		if !clock.Sleep(ctx, time.Second) {
			break
		}
	}
	return waited
}

// checkStrict is the last check before a question or a commit. more are the warnings at which only this command stops.
// tell prints the plan before a stop.
func (s session) checkStrict(ctx context.Context, steps []apiv1.ConfigStep, tell func(), more ...string) error {
	if !s.given("strict") {
		return nil
	}
	if err := s.checkReadable(steps); err != nil {
		return err
	}
	found := make([][]apiv1.ConfigWarning, len(steps))
	start := time.Now()
	err := api.Each(ctx, steps, func(ctx context.Context, i int, step apiv1.ConfigStep) error {
		step = s.withCanaries(ctx, step)
		live, err := s.lookForStops(ctx, step, start)
		found[i] = append(s.plannedStops(step, more), live...)
		return err
	})
	if err != nil || len(slices.Concat(found...)) == 0 {
		return err
	}
	tell()
	var codes, advice []string
	for i, step := range steps {
		for _, w := range found[i] {
			if w.Code == stopAbsentMember { // it is the same for all keys
				s.warnOnce("", apiv1.ConfigKey{}, w.Text())
			} else {
				s.warnOnce(subjectOf(step, len(steps)), step.ConfigKey, w.Text())
			}
			if !slices.Contains(codes, w.Code) {
				codes = append(codes, w.Code)
				advice = append(advice, adviceFor(w.Code, step))
			}
		}
	}
	goOn := "pass --allow " + strings.Join(codes, ",")
	if slices.Contains(codes, apiv1.WarnSyntax) || slices.Contains(codes, apiv1.WarnType) {
		goOn = "leave out --strict"
	}
	return cli.Exitf(cli.ExitDiffers, "nothing was changed: --strict does not go on after that warning.\n%s\nTo go on all the same, %s",
		strings.Join(advice, "\n"), goOn)
}

// checkReadable tells a caller who may only write that the clients of a key cannot be checked. A wait would fail after the commit.
func (s session) checkReadable(steps []apiv1.ConfigStep) error {
	i := slices.IndexFunc(steps, func(step apiv1.ConfigStep) bool { return step.Hidden })
	if i < 0 {
		return nil
	}
	if _, waits := s.Wait(); waits {
		return cli.Exitf(cli.ExitDenied, "nothing was changed: --strict --wait needs the permission to read %s, to see its clients", steps[i].ConfigKey)
	}
	s.Note("Warning: you may not read %s, so --strict checks only the syntax, and not the clients.", steps[i].ConfigKey)
	return nil
}

// obstacles leaves out a beta that the command itself publishes, as an import can.
func (s session) obstacles(step apiv1.ConfigStep, r apiv1.ConfigRollout) []apiv1.ConfigWarning {
	return slices.DeleteFunc(configplan.Obstacles(step, r), func(w apiv1.ConfigWarning) bool {
		return w.Code == apiv1.WarnLeftoverBeta && s.ownBetas[step.ConfigKey]
	})
}

// plannedStops are the warnings of a plan at which --strict stops.
func (s session) plannedStops(step apiv1.ConfigStep, more []string) []apiv1.ConfigWarning {
	codes := append([]string{apiv1.WarnLostCanary}, more...)
	if _, waits := s.Wait(); waits && !isBeta(step.Gray) { // a beta may carry the repair for a canary that is down
		codes = append(codes, apiv1.WarnNoListener)
	}
	return slices.DeleteFunc(slices.Clone(step.Warnings), func(w apiv1.ConfigWarning) bool {
		return !slices.Contains(codes, w.Code) || !s.stopsAt(w.Code)
	})
}

// lookForStops finds what would fail a wait. A member, or a client that renews its token, gets a moment to return.
func (s session) lookForStops(ctx context.Context, step apiv1.ConfigStep, start time.Time) ([]apiv1.ConfigWarning, error) {
	_, waits := s.Wait()
	concerned := step.Changes() || step.Outcome == apiv1.StepUnchanged && (waits || len(step.Stays) > 0)
	if !concerned || step.Hidden || s.given("draft") { // a draft publishes nothing, and is checked when it is approved
		return nil, nil
	}
	for {
		r, err := s.rollout(ctx, step.ConfigKey, allListeners)
		if err != nil {
			return nil, err
		}
		found := s.obstacles(step, r)
		for _, id := range r.Unanswered {
			if !slices.Contains(r.Lost, id) {
				found = append(found, apiv1.ConfigWarning{Code: stopAbsentMember, Message: absentMemberText(id)})
			}
		}
		found = slices.DeleteFunc(found, func(w apiv1.ConfigWarning) bool { return !s.stopsAt(w.Code) })
		lasting := slices.ContainsFunc(found, func(w apiv1.ConfigWarning) bool { return w.Code == apiv1.WarnLeftoverBeta })
		if len(found) == 0 || lasting || time.Since(start) > memberTimeout {
			return found, nil
		}
		if !clock.Sleep(ctx, rolloutInterval) {
			return nil, ctx.Err()
		}
	}
}

// adviceFor says how to remove the cause of a stop.
func adviceFor(code string, step apiv1.ConfigStep) string {
	switch code {
	case apiv1.WarnLostCanary:
		return "Check the canaries' logs. Then publish a corrected text, or end the gray release and begin again: " + endingOf(step.ConfigKey, trialOf(step))
	case apiv1.WarnLeftoverBeta:
		return "Finish the gray release first, or end it: " + endingOf(step.ConfigKey, config.BetaName)
	case apiv1.WarnUntried:
		return "Begin with as many addresses as the warning says, and then run the pipeline again"
	case apiv1.WarnLaterChange:
		return "Add that change to the file, and begin with the first step"
	case apiv1.WarnAbsentAddress, apiv1.WarnNoListener:
		return fmt.Sprintf("Choose among the clients that listen now; a draft must be made again. To list them: rollcall configs listeners %s -n %s", name(step.ConfigKey), step.Namespace)
	case apiv1.WarnRefusedClient:
		return "Give the refused clients valid credentials and the permission to read, or restart them so that they log in again"
	case stopAbsentMember:
		return "Start the member, or try again in two minutes, when its clients have moved: rollcall status shows it"
	}
	return "Correct the change"
}

func endingOf(k apiv1.ConfigKey, gray string) string {
	return fmt.Sprintf("rollcall configs delete %s --gray %s -n %s", name(k), gray, k.Namespace)
}
