package simulation

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// manySeeds are enough for every kind of fault, operation and event to occur.
const manySeeds = 100

// leastJudged is the percentage of events that must have had a deadline in so many seeds, with one site and with two.
const leastJudged = 80

// tally sums up seeds.
type tally struct {
	linked bool // the seeds have two sites
	seeds  []played
}

// row is how often something came up, and in how many seeds.
type row struct {
	kind, name   string
	times, seeds int
	waived       int // occasions of a rule or a deadline that were not judged
}

// percent is the share of a rule's or a deadline's occasions that were judged.
func (r row) percent() int { return 100 * r.times / max(1, r.times+r.waived) }

// repertoire is what many seeds must have between them.
type repertoire struct {
	traffic    []traffic
	faults     []fault
	operations []operation
	events     []string
	rules      []judge.Rule
	deadlines  []deadline
}

func singleRepertoire() repertoire {
	return repertoire{traffic: append(traffics, withFallback), faults: faults, operations: operations, rules: judge.Rules, deadlines: deadlines,
		events: slices.Concat(appEvents, quietEvents, configEvents, []string{levelRaised, versionSpared, laneChanged, longFault, shareRefused, unknownApplied, unknownAbsent, waitSucceeded, waitMeetsOldList,
			raceJudged, raceOfTwins, raceOvertakes, struckDeregistration, waitAtRestart, waitAtReset, waitNamesVanished})}
}

func (t *tally) rows() (rows []row) {
	add := func(kind, name string, of func(figures) (times, waived int)) {
		r := row{kind: kind, name: name}
		for _, f := range t.seeds {
			times, waived := of(f.figures)
			r.times, r.seeds, r.waived = r.times+times, r.seeds+min(times, 1), r.waived+waived
		}
		rows = append(rows, r)
	}
	occurred := func(kind, name string) { add(kind, name, func(f figures) (int, int) { return f.Occurred[name], 0 }) }
	c := singleRepertoire()
	if t.linked {
		c = linkedRepertoire()
	}
	for _, traffic := range c.traffic {
		occurred("traffic", string(traffic))
	}
	for _, f := range c.faults {
		occurred("fault", f.name)
	}
	for _, o := range c.operations {
		occurred("operation", o.name)
	}
	for _, event := range c.events {
		occurred("event", event)
	}
	for _, a := range allowances {
		occurred(a.kind(), a.name)
	}
	for _, rule := range c.rules {
		add("rule", string(rule), func(f figures) (int, int) { return f.Judged[rule], f.Waived[rule] })
	}
	for _, d := range c.deadlines {
		add("deadline", string(d), func(f figures) (int, int) { return f.Occurred[d.key(true)], f.Occurred[d.key(false)] })
	}
	return rows
}

// gaps names what the seeds should have had and did not. A single seed need not have everything.
func (t *tally) gaps() (gaps []string) {
	for _, r := range t.rows() {
		switch {
		case r.kind == "deadline" && len(t.seeds) >= manySeeds && r.percent() < leastJudged:
			gaps = append(gaps, fmt.Sprintf("only %d%% of the %s were judged against a deadline", r.percent(), r.name))
		case r.kind == "allowance" || r.kind == "own limit":
			a := allowances[slices.IndexFunc(allowances, func(a allowance) bool { return a.name == r.name })]
			if len(t.seeds) >= manySeeds && r.times*manySeeds > a.inMany*len(t.seeds) {
				gaps = append(gaps, fmt.Sprintf("the %s %q applied %d times in %d seeds, and may %d times in %d", r.kind, r.name, r.times, len(t.seeds), a.inMany, manySeeds))
			}
		case r.times > 0:
		case r.kind == "rule" && len(t.seeds) >= len(fixedSeeds):
			gaps = append(gaps, fmt.Sprintf("the rule %q had nothing to judge in %d seeds", r.name, len(t.seeds)))
		case len(t.seeds) >= manySeeds:
			gaps = append(gaps, fmt.Sprintf("the %s %q did not occur in %d seeds", r.kind, r.name, len(t.seeds)))
		}
	}
	return gaps
}

func (t *tally) String() string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\t\ttimes\tin seeds\tjudged")
	for _, r := range t.rows() {
		fmt.Fprintf(w, "%s\t%s\t%d\t%d", r.kind, r.name, r.times, r.seeds)
		if r.kind == "rule" || r.kind == "deadline" {
			fmt.Fprintf(w, "\t%d%%", r.percent())
		} else {
			fmt.Fprint(w, "\t")
		}
		fmt.Fprintln(w)
	}
	w.Flush()
	var cpu []time.Duration
	var failed []uint64
	for _, f := range t.seeds {
		if cpu = append(cpu, f.cpu); f.failed() {
			failed = append(failed, f.seed)
		}
	}
	slices.Sort(cpu)
	slices.Sort(failed)
	fmt.Fprintf(&text, "%d seeds, %d failed %v; CPU time of a seed: median %.1f s, at most %.1f s",
		len(cpu), len(failed), failed, cpu[len(cpu)/2].Seconds(), cpu[len(cpu)-1].Seconds())
	return text.String()
}
