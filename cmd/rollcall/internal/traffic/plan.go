package traffic

import (
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
)

const dryRunHelp = "change nothing; show which instances would be available afterwards, the shares and the number of consumers"

func printPlan(s *cli.Session, plan *plans.Plan) error {
	return printDryRun(s, plan, plan.DrainPlan, func(t *output.Text) { renderPlan(t, plan) })
}

// printDryRun prints a result, and fails at the stops that the change would meet.
func printDryRun(s *cli.Session, plan *plans.Plan, result any, render func(*output.Text)) error {
	if err := s.Print(result, render); err != nil {
		return err
	}
	inspect.NoteIncomplete(s, plan.Incomplete)
	if err := plan.Pass(); err != nil {
		return err
	}
	s.Note("Nothing was changed.")
	return nil
}

func renderPlan(t *output.Text, plan *plans.Plan) {
	t.Row("NAMESPACE", "SERVICE", "AVAILABLE", "REMAINING", "CONSUMERS")
	for _, p := range plan.Services {
		t.Row(p.Namespace, spell.Service(p.ServiceKey), p.Serving, p.Remaining, p.Consumers)
	}
	t.Line("")
	t.Row("NAMESPACE", "SERVICE", "ADDRESS", "CLUSTER", "SELECTED", "SHARE", "AFTERWARDS")
	hasDubbo := false
	for _, p := range plan.Services {
		for _, in := range p.Instances {
			var before, after any = inspect.Percent(in.Before), inspect.Percent(in.After)
			if in.IgnoresWeight {
				before, after = nil, nil
				hasDubbo = true
			}
			t.Row(p.Namespace, spell.Service(p.ServiceKey), inspect.Address(in.IP, in.Port), in.Cluster, in.Selected, before, after)
		}
	}
	if hasDubbo {
		t.Line("A Dubbo provider has no share: %s.", dubbo.IgnoresWeights)
	}
	for _, p := range plan.Services {
		if p.Protected {
			t.Line("%s then reaches its protect threshold, so unhealthy instances get calls too.", spell.Service(p.ServiceKey))
		}
	}
	renderLines(t, plan.Lines(plans.MostNamed))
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
