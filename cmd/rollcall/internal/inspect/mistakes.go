package inspect

import (
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func mistakesOf(found apiv1.Problems) apiv1.Mistakes {
	if found.Mistakes == nil {
		return apiv1.Mistakes{}
	}
	return *found.Mistakes
}

// countProblems leaves out the mistakes that strangers can cause.
func countProblems(found apiv1.Problems) int {
	total := found.Total + len(found.Mirrors)
	if found.Protection.CoversReads() { // that of listeners alone may have been on for months in a healthy cluster
		total++
	}
	for _, m := range mistakesOf(found).Items {
		if m.IsProblem() {
			total++
		}
	}
	return total
}

func noteMistakeDoubts(s *cli.Session, found apiv1.Problems) {
	noteDoubts(s, apiv1.Doubts{Incomplete: mistakesOf(found).Notes})
}

// renderMistakes prints a table, and each advice once.
func renderMistakes(t *output.Text, all []apiv1.Mistake) {
	t.Row("MISTAKE", "NAMESPACE", "CLIENT", "APP", "LAST", "CAUSE")
	var advice []string
	for _, m := range all {
		t.Row(m.Kind, m.Namespace, m.Client(), m.App, output.Age(m.Last), m.Summary)
		if !slices.Contains(advice, m.Advice) {
			advice = append(advice, m.Advice)
		}
	}
	t.Line("")
	t.Line("What to do:")
	for _, line := range advice {
		t.Line("  %s", line)
	}
}
