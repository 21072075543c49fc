package plans

import (
	"fmt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// switchLines says whose consumers would get another list, for up to limit services, and who would keep the old one.
func switchLines(all apiv1.ListSwitches, limit int) (lines []string) {
	for _, v := range all.Switches[:min(len(all.Switches), limit)] {
		lines = append(lines, fmt.Sprintf("%s will %s: %s for %s.", place(v.ServiceKey), switchText(v),
			output.Count(v.Serving, "available instance"), output.Count(v.Consumers, "consumer")))
	}
	if more := all.SwitchesTotal - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("%s will switch too; --dry-run lists up to %d that you may read.", output.Count(more, "other service"), MostNamed))
	}
	for _, c := range all.KeepOldList {
		lines = append(lines, fmt.Sprintf("%s will keep its old list of %s, because its SDK ignores an empty one.", spell.Consumer(c), place(c.ServiceKey)))
	}
	if more := all.KeepOldListTotal - len(all.KeepOldList); more > 0 {
		lines = append(lines, output.Count(more, "other consumer")+" will keep the old list.")
	}
	return lines
}

func switchText(v apiv1.ListSwitch) string {
	switch {
	case v.From == "":
		return "fall back to " + api.SourceText(v.To, v.Stale)
	case v.To != "":
		return "switch from " + v.From + " to " + api.SourceText(v.To, v.Stale)
	case v.Serving > 0:
		return "end its failover to " + v.From + " and use its own list"
	}
	return "no longer fall back to " + v.From
}

// AddSwitches joins those of two plans.
func AddSwitches(all *apiv1.ListSwitches, more apiv1.ListSwitches) {
	all.Switches = append(all.Switches, more.Switches...)
	all.SwitchesTotal += more.SwitchesTotal
	all.KeepOldList = append(all.KeepOldList, more.KeepOldList...)
	all.KeepOldListTotal += more.KeepOldListTotal
}
