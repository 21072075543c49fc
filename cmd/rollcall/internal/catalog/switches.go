package catalog

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// switchLines says whose consumers would get another list, for up to limit services, and who would keep the old one.
func switchLines(all apiv1.ListSwitches, limit int) (lines []string) {
	for _, v := range all.Switches[:min(len(all.Switches), limit)] {
		lines = append(lines, fmt.Sprintf("%s%s will %s: %s for %s.", serviceName(v.ServiceKey), inNamespace(v.Namespace), switchText(v),
			output.Count(v.Serving, "serving instance"), output.Count(v.Consumers, "consumer")))
	}
	if more := all.SwitchesTotal - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("%s will switch too; --dry-run lists up to %d that you may read.", output.Count(more, "other service"), mostNamed))
	}
	for _, c := range all.KeepOldList {
		lines = append(lines, fmt.Sprintf("%s will keep its old list of %s%s, because its SDK ignores an empty one.", consumerName(c), serviceName(c.ServiceKey), inNamespace(c.Namespace)))
	}
	if more := all.KeepOldListTotal - len(all.KeepOldList); more > 0 {
		lines = append(lines, output.Count(more, "other consumer")+" will keep the old list.")
	}
	return lines
}

func switchText(v apiv1.ListSwitch) string {
	switch {
	case v.From == "":
		return "borrow from " + v.To
	case v.To != "":
		return "switch from " + v.From + " to " + v.To
	case v.Serving > 0:
		return "end its failover to " + v.From + " and use its own list"
	}
	return "no longer borrow from " + v.From
}

// discountEmptied corrects plans that were made for one namespace each: a source that another of them empties lends nothing.
func discountEmptied(plan *apiv1.DrainPlan) {
	emptied := map[apiv1.ServiceKey]bool{}
	for _, p := range plan.Services {
		emptied[p.ServiceKey] = p.Remaining == 0
	}
	for i, p := range plan.Services {
		if emptied[serviceAt(p.FallsBackTo, p.ServiceKey)] {
			plan.Services[i].FallsBackTo = ""
		}
	}
	for i, v := range plan.Switches {
		if emptied[serviceAt(v.To, v.ServiceKey)] {
			plan.Switches[i].To, plan.Switches[i].Serving = "", 0
		}
	}
	unnamed := plan.SwitchesTotal - len(plan.Switches)
	plan.Switches = slices.DeleteFunc(plan.Switches, func(v apiv1.ListSwitch) bool { return v.From == v.To })
	plan.SwitchesTotal = unnamed + len(plan.Switches)
}

func noteLines(s *cli.Session, lines []string) {
	for _, line := range lines {
		s.Note("%s", line)
	}
}

func renderLines(t *output.Text, lines []string) {
	for _, line := range lines {
		t.Line("%s", line)
	}
}
