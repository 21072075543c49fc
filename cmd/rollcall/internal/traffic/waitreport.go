package traffic

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// withWaits adds the results of a wait to what a command prints for scripts.
func withWaits(printed any, rollouts []apiv1.Rollout) any {
	switch v := printed.(type) {
	case apiv1.Result:
		return withWaits(apiv1.Withdrawn{Result: v}, rollouts)
	case apiv1.Withdrawn:
		return struct {
			apiv1.Withdrawn
			Wait apiv1.Rollout `json:"wait"`
		}{v, rollouts[0]}
	case []drainResult:
		for i, row := range v {
			v[i].Wait = waitOf(row.ServiceKey, rollouts)
		}
	}
	return printed
}

// subjectOf is the service of a wait, or the namespace of a standing drain or fallback, or a host in all namespaces.
func subjectOf(r apiv1.Rollout) string {
	if r.Namespace == "" {
		return "the host"
	}
	if r.Service == "" {
		return "namespace " + r.Namespace
	}
	return spell.Service(r.ServiceKey)
}

// noteAwaited says who a wait that takes a while is waiting for, and until when.
func noteAwaited(s *cli.Session, r apiv1.Rollout, deadline time.Time) {
	s.Note("Waiting until %s at the latest, for:", output.Cell(deadline))
	for _, c := range r.Behind[:min(len(r.Behind), cli.MaxNamed)] {
		s.Note("  %s: %s", spell.Consumer(c), apiv1.ReasonText(c.Reason))
	}
	if unnamed := r.Total - r.Current - min(len(r.Behind), cli.MaxNamed); unnamed > 0 {
		s.Note("  %s not named here", output.Count(unnamed, "consumer"))
	}
	for _, why := range r.Incomplete {
		s.Note("  %s", why)
	}
	if len(r.Behind) > 0 {
		s.Note("A consumer that has fallen silent may only be paused, so it counts for about 90 s more.")
	}
}

// noteUnseen says what a wait has not waited for.
func noteUnseen(s *cli.Session, rollouts []apiv1.Rollout) (leftOut int) {
	var lost []string
	warned, names, named := map[string][]string{}, map[string][]string{}, 0
	for _, r := range rollouts {
		lost, leftOut, named = append(lost, r.Lost...), leftOut+r.LeftOutTotal, named+len(r.LeftOut)
		for _, warning := range r.Warnings {
			warned[warning] = append(warned[warning], subjectOf(r))
		}
		for _, c := range r.LeftOut {
			name := spell.Consumer(c)
			if !c.LastSeen.IsZero() {
				name += " for " + output.Age(c.LastSeen)
			}
			names[c.LeftOutAs] = append(names[c.LeftOutAs], name)
		}
	}
	for _, warning := range slices.Sorted(maps.Keys(warned)) {
		s.Note("%s: %s", cli.SomeOf(warned[warning], len(warned[warning]), ", "), warning)
	}
	for _, as := range slices.Sorted(maps.Keys(names)) {
		distinct := slices.Compact(slices.Sorted(slices.Values(names[as])))
		s.Note("Left out (%s): %s", apiv1.LeftOutText(as), cli.SomeOf(distinct, len(distinct), ", "))
	}
	if len(names["vanished"]) > 0 {
		s.Note("Check whether the vanished consumers still run before you stop an instance that they may call.")
	}
	if named < leftOut {
		s.Note("Left out: %d more.", leftOut-named)
	}
	if len(lost) > 0 {
		slices.Sort(lost)
		s.Note("No response from %s for so long that consumers there are not counted.", strings.Join(slices.Compact(lost), ", "))
	}
	return leftOut
}

var adviceByFailure = map[string]string{
	apiv1.FailureEscapes:         "The standing drain is set.",
	apiv1.FailureBridgedCopy:     "The change is made here. Do not stop the provider until --wait has succeeded.",
	apiv1.FailureRegisteredTwice: "The change is made here. Do not stop the provider until --wait has succeeded.",
	plans.NoLongerServes:         "The change is made. Do not stop the provider: undo the change, or start another instance.",
}

// failureOf is the error for a wait that has failed before its timeout.
func failureOf(r apiv1.Rollout) error {
	if advice, has := adviceByFailure[r.FailureCode]; has {
		return cli.Exitf(cli.ExitDiffers, "%s\n%s", output.Escape(r.Failure), advice)
	}
	var stuck []string
	for _, c := range r.Behind {
		if c.Reason == apiv1.ReasonOldList {
			name := spell.Consumer(c)
			if r.Service == "" {
				name += " of " + spell.Service(c.ServiceKey)
			}
			stuck = append(stuck, output.Escape(name))
		}
	}
	if len(stuck) == 0 && (r.FailureCode != apiv1.FailureUndone || len(r.Links) > 0) {
		return cli.Exitf(cli.ExitDiffers, "%s", output.Escape(r.Failure))
	}
	if len(stuck) == 0 {
		return cli.Exitf(cli.ExitDiffers, "%s\nThe change is no longer in force. Repeat the command if you still want it.", output.Escape(r.Failure))
	}
	return cli.Exitf(cli.ExitDiffers, "%s\n  %s\nThe change is made. --ignore app=NAME or --ignore agent=NAME leaves consumers out.",
		output.Escape(subjectOf(r)+": "+r.Failure), cli.SomeOf(stuck, len(stuck), "\n  "))
}

// reportRollouts fails if a link has not confirmed the change, whatever the counts of consumers say.
func reportRollouts(s *cli.Session, rollouts []apiv1.Rollout, timeout time.Duration) error {
	err := reportConsumers(s, rollouts, timeout)
	var links []string
	for _, r := range rollouts {
		if r.FailureCode == apiv1.FailureRegisteredTwice { // the remedy is a second drain, and not to ignore the link
			return err
		}
		links = append(links, r.Links...)
	}
	if len(links) == 0 {
		return err
	}
	slices.Sort(links)
	return cli.Exitf(cli.ExitDiffers, "%v\nConsumers behind link %s may lack the change. --ignore links limits --wait to this cluster.",
		cmp.Or(err, errFailed), strings.Join(slices.Compact(links), ", "))
}

func reportConsumers(s *cli.Session, rollouts []apiv1.Rollout, timeout time.Duration) error {
	leftOut := ""
	if n := noteUnseen(s, rollouts); n > 0 {
		leftOut = fmt.Sprintf("; %d left out", n)
	}
	var behind, incomplete, problems []string
	total, current := 0, 0
	for _, r := range rollouts {
		if r.Failure != "" {
			return failureOf(r)
		}
		total, current = total+r.Total, current+r.Current
		if len(r.Incomplete) > 0 {
			incomplete = r.Incomplete
		}
		for _, c := range r.Behind {
			behind = append(behind, output.Escape(fmt.Sprintf("%s on %s lacks the change of %s: %s",
				spell.Consumer(c), c.Node, spell.Service(c.ServiceKey), apiv1.ReasonText(c.Reason))))
		}
	}
	if current < total {
		problems = append(problems, strings.TrimSuffix(fmt.Sprintf("after %s the change has not reached %d of %s:\n  %s",
			timeout, total-current, output.Count(total, "consumer"), cli.SomeOf(behind, total-current, "\n  ")), "\n  "))
	} else if len(incomplete) > 0 {
		problems = append(problems, fmt.Sprintf("after %s the change has reached %s, but there may be more:", timeout, output.Count(total, "known consumer")))
	}
	for _, why := range incomplete {
		problems = append(problems, output.Escape(why))
	}
	nobody := total == 0 && leftOut == ""
	switch {
	case current == total && len(problems) > 0:
		return cli.Exitf(cli.ExitDiffers, "%s\nThe change is made. Repeat the command to wait again.", strings.Join(problems, "\n  "))
	case len(problems) > 0:
		return cli.Exitf(cli.ExitDiffers, "%s\nThe change is made. rollcall subscribers --state behind shows who still lacks it, and --ignore leaves consumers out.",
			strings.Join(problems, "\n  "))
	case slices.ContainsFunc(rollouts, func(r apiv1.Rollout) bool { return !r.Done }):
		return cli.Exitf(cli.ExitDiffers, "after %s the node has not confirmed the change\nThe change is made. Repeat the command to wait again.", timeout)
	case nobody && slices.ContainsFunc(rollouts, mayHaveHadConsumers):
		s.Note("No consumer to wait for.")
	case nobody:
		s.Note("No consumer is known.")
	default:
		s.Note("%d of %s up to date%s.", current, output.Count(total, "consumer"), leftOut)
	}
	return nil
}

// mayHaveHadConsumers keeps a wait from saying that no consumer is known, which reads as if the service were unused.
func mayHaveHadConsumers(r apiv1.Rollout) bool { return r.RemembersVanished || len(r.Lost) > 0 }
