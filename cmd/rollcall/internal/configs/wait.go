package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// doubts are the names that a wait can be allowed.
var doubts = []string{apiv1.WarnLeftoverBeta, apiv1.WarnAbsentAddress, apiv1.WarnRefusedClient, apiv1.WarnAbsentMember, apiv1.WarnNoListener}

func addWait(cmd *cobra.Command) {
	cli.AddWait(cmd, "every listener has the new content", 30*time.Second)
	cli.AddAllow(cmd, doubts...)
}

// await does what --wait asks for. A step with only a key awaits whatever its listeners are served.
func (s session) await(ctx context.Context, steps ...apiv1.ConfigStep) error {
	timeout, wanted := s.Wait()
	if len(steps) == 0 || !wanted {
		return nil
	}
	arrivals, err := s.follow(ctx, steps, timeout)
	if errors.Is(err, api.ErrUnavailable) { // whose exit code would say that nothing was changed
		return cli.Exitf(cli.ExitDiffers, "cannot tell which listeners have the content: %v", err)
	} else if err != nil {
		return err
	}
	s.noteExcuses(arrivals)
	err = missed(arrivals, timeout)
	if err == nil {
		s.noteArrived(arrivals)
	}
	s.noteNearMisses(ctx, unheard(arrivals))
	return err
}

// noteExcuses names whom the verdicts leave out.
func (s session) noteExcuses(arrivals []arrival) {
	var members []string
	for _, a := range arrivals {
		members = append(members, a.verdict.LeftOut...)
		for _, excuse := range a.verdict.Warnings {
			s.warnOnce(subjectOf(a.step, len(arrivals)), a.step.ConfigKey, excuse)
		}
	}
	slices.Sort(members)
	s.noteUnanswered(slices.Compact(members))
}

// subjectOf names a step that is one of several.
func subjectOf(step apiv1.ConfigStep, of int) string {
	if of == 1 {
		return ""
	}
	return name(step.ConfigKey) + ": "
}

// missed is nil if all verdicts are successes.
func missed(arrivals []arrival, timeout time.Duration) error {
	var causes, behind []string
	total, current := 0, 0
	for _, a := range arrivals {
		if a.verdict.Failure != "" {
			return failedWait([]string{output.Escape(a.verdict.Failure)}, []arrival{a})
		}
		total += a.rollout.Total
		current += a.rollout.Current
		for _, cause := range a.verdict.Pending {
			causes = append(causes, output.Escape(subjectOf(a.step, len(arrivals))+cause))
		}
		for _, l := range a.rollout.Listeners {
			if !l.Current {
				behind = append(behind, output.Escape(fmt.Sprintf("%s on %s has %s of %s", address(l), l.Node, holds(l), name(a.step.ConfigKey))))
			}
		}
	}
	if !slices.ContainsFunc(arrivals, func(a arrival) bool { return !a.verdict.Done }) {
		return nil
	}
	var lines []string
	if current < total {
		lines = append(lines, fmt.Sprintf("after %s the content has not reached %d of %s:\n  %s",
			timeout, total-current, output.Count(total, "listener"), cli.SomeOf(behind, total-current, "\n  ")))
	}
	if len(causes) > 0 {
		lines = append(lines, fmt.Sprintf("after %s not all clients that the change is for are known to have it:\n  %s",
			timeout, cli.SomeOf(causes, len(causes), "\n  ")))
	}
	return failedWait(lines, arrivals)
}

// failedWait adds to the lines of a failure how to remove its doubts, or to accept them.
func failedWait(lines []string, arrivals []arrival) error {
	var names []string
	for _, a := range arrivals {
		for _, doubt := range a.verdict.Doubts {
			if !slices.Contains(names, doubt) {
				names = append(names, doubt)
				lines = append(lines, remedy(doubt, a.step))
			}
		}
	}
	if len(names) > 0 {
		lines = append(lines, "To wait only for the other clients, pass --allow "+strings.Join(names, ","))
	}
	if arrivals[0].step.Changes() {
		lines = append(lines, "The change is stored all the same.")
	}
	return cli.Exitf(cli.ExitDiffers, "%s", strings.Join(lines, "\n"))
}

func (s session) noteArrived(arrivals []arrival) {
	total, gray := 0, 0
	but := ""
	if slices.ContainsFunc(arrivals, func(a arrival) bool { return len(a.verdict.Warnings) > 0 }) {
		but = " The clients that the warnings name do not have the change."
	}
	counted := map[apiv1.ConfigKey]bool{} // an import can change several contents of a key
	for _, a := range arrivals {
		if counted[a.step.ConfigKey] {
			continue
		}
		counted[a.step.ConfigKey] = true
		total += a.rollout.Total
		gray += a.verdict.Gray
	}
	switch {
	case total == 0:
		s.Note("No client listens.%s", but)
	case gray > 0:
		s.Note("%d of %s up to date: %d with a gray content, %d without.%s", total, output.Count(total, "listener"), gray, total-gray, but)
	default:
		s.Note("%d of %s up to date.%s", total, output.Count(total, "listener"), but)
	}
}

// unheard are the steps whose keys no client is known to want, those of new keys first.
func unheard(arrivals []arrival) []apiv1.ConfigStep {
	var created, others []apiv1.ConfigStep
	for _, a := range arrivals {
		switch {
		case a.rollout.Total > 0 || len(a.rollout.Refused) > 0 || a.step.Deletes():
		case a.step.Outcome == apiv1.StepCreated:
			created = append(created, a.step)
		default:
			others = append(others, a.step)
		}
	}
	return append(created, others...)
}
