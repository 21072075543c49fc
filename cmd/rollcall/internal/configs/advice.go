package configs

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// adviceFor has a line for each kind of stop, about the first of the steps that warns of it.
func adviceFor(stops []apiv1.Stop, steps []apiv1.ConfigStep) (lines []string) {
	seen := map[string]bool{}
	for _, stop := range stops {
		if seen[stop.Name] {
			continue
		}
		seen[stop.Name] = true
		i := slices.IndexFunc(steps, func(step apiv1.ConfigStep) bool { return warningOf(step, stop.Name) != "" })
		if line := remedy(stop.Name, steps[max(i, 0)]); line != "" && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// remedy says how to remove the cause of a stop, or of a doubt in a wait. It is empty if the message says enough.
func remedy(stop string, step apiv1.ConfigStep) string {
	k := step.ConfigKey
	promotes := step.Action == apiv1.ConfigPromote && step.Source != nil
	switch stop {
	case apiv1.WarnLostCanary:
		gray := config.BetaName
		if promotes {
			gray = step.Source.GrayName()
		}
		return "Check the canaries' logs. Then publish a corrected text, or end the gray release and begin again: " + endingOf(k, gray)
	case apiv1.WarnLeftoverBeta:
		return "Finish the gray release first, or end it: " + endingOf(k, config.BetaName)
	case apiv1.WarnUntried:
		return "Begin with as many addresses as the first step had, and then run the pipeline again"
	case apiv1.WarnLaterChange:
		if promotes && step.Replaces != nil {
			return fmt.Sprintf("Add the later change to the gray content first. To see what all clients would get: rollcall configs diff %s %d %d -n %s",
				name(k), step.Replaces.Revision, step.Source.Revision, k.Namespace)
		}
		return "Add that change to the file, and begin with the first step"
	case apiv1.WarnAbsentAddress, apiv1.WarnNoListener:
		return fmt.Sprintf("Choose among the clients that listen now; a draft must be made again. "+
			"For their addresses, tags and labels: rollcall configs listeners %s -n %s -o yaml", name(k), k.Namespace)
	case apiv1.WarnRefusedClient:
		return "Give the refused clients valid credentials and the permission to read, or restart them so that they log in again"
	case apiv1.WarnAbsentMember:
		return "Start the member, or try again in two minutes, when its clients have moved: rollcall status shows it"
	}
	return ""
}

func endingOf(k apiv1.ConfigKey, gray string) string {
	return fmt.Sprintf("rollcall configs delete %s --gray %s -n %s", name(k), gray, k.Namespace)
}

// warningOf is the text of a step's warning with a code, if it has one.
func warningOf(step apiv1.ConfigStep, code string) string {
	for _, w := range step.Warnings {
		if w.Code == code {
			return w.Message
		}
	}
	return ""
}
