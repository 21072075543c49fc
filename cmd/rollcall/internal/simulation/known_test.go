package simulation

import (
	_ "embed"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

//go:embed known-failures.txt
var knownFailuresText string

// knownFailure is a line of known-failures.txt, which explains the fields.
type knownFailure struct {
	seed        uint64
	rule        judge.Rule
	kind, cause string
}

type knownFailures []knownFailure

// expected reports whether the line excuses a failure. The other kinds only have their seeds played.
func (f knownFailure) expected() bool { return f.kind != "fixed" && f.kind != "unknown" }

// rulesWithDeadlines are those that lateness alone can break.
var rulesWithDeadlines = []judge.Rule{judge.Available, judge.Awaited, judge.Current, judge.Leaves}

var knownFailureLine = regexp.MustCompile(`^(\d+)\s+([a-z-]+)\s+(judge|late|promised|fixed|unknown):\s+(\S.*)$`)

func (f knownFailure) check() error {
	switch {
	case !slices.Contains(judge.Rules, f.rule) && f.rule != overCap && f.rule != aborted:
		return fmt.Errorf("there is no rule %q", f.rule)
	case f.rule == aborted && f.expected():
		return errors.New("a run that panics, hangs or leaks is never expected")
	case f.kind == "late" && !slices.Contains(rulesWithDeadlines, f.rule):
		return fmt.Errorf("lateness cannot break the rule %q", f.rule)
	}
	return nil
}

func parseKnownFailures(text string) (known knownFailures, err error) {
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		fields := knownFailureLine.FindStringSubmatch(line)
		if fields == nil {
			return nil, fmt.Errorf("known-failures.txt, line %d: want SEED RULE judge|late|promised|fixed|unknown: CAUSE, not %q", i+1, line)
		}
		f := knownFailure{rule: judge.Rule(fields[2]), kind: fields[3], cause: fields[4]}
		f.seed, err = strconv.ParseUint(fields[1], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("known-failures.txt, line %d: %w", i+1, err)
		}
		if err := f.check(); err != nil {
			return nil, fmt.Errorf("known-failures.txt, line %d: %w", i+1, err)
		}
		known = append(known, f)
	}
	return known, nil
}

// of are the failures that the list expects of a run.
func (known knownFailures) of(r run) knownFailures {
	return slices.DeleteFunc(slices.Clone(known), func(f knownFailure) bool { return f.seed != r.seed || r.order != 0 || !f.expected() })
}

// explain reports whether the list expects every rule that a run has broken, and has a remark for the run's line.
func (known knownFailures) explain(p played) (remark string, expected bool) {
	unexplained := slices.Clone(p.Broken)
	for _, f := range known.of(p.run) {
		if slices.Contains(p.Broken, f.rule) {
			remark += fmt.Sprintf("; expected, %s: %s", f.kind, f.cause)
		}
		unexplained = slices.DeleteFunc(unexplained, func(rule judge.Rule) bool { return rule == f.rule })
	}
	return remark, p.failed() && len(unexplained) == 0
}

// checkOutdated fails if a run no longer breaks a rule that the list expects it to. That line could excuse another fault.
func (known knownFailures) checkOutdated(p played) error {
	for _, f := range known.of(p.run) {
		if !slices.Contains(p.Broken, f.rule) {
			return fmt.Errorf("known-failures.txt expects seed %d to break %q, but this build's run does not: update that line", f.seed, f.rule)
		}
	}
	return nil
}

// seedsBesides are the listed seeds that are not among some others.
func (known knownFailures) seedsBesides(others []uint64) (seeds []uint64) {
	for _, f := range known {
		if !slices.Contains(others, f.seed) && !slices.Contains(seeds, f.seed) {
			seeds = append(seeds, f.seed)
		}
	}
	return seeds
}

// checkShareOfFailures keeps the list from growing into an excuse. In few seeds, one failure would be over 1% by chance.
func checkShareOfFailures(all []played) error {
	failed := 0
	for _, p := range all {
		if p.failed() {
			failed++
		}
	}
	if len(all) >= 3*manySeeds && 100*failed > len(all) {
		return fmt.Errorf("%d of %d seeds failed. Expected failures may be at most 1%%, so fix some of them", failed, len(all))
	}
	return nil
}

func TestKnownFailures_ExcuseOnlyTheListedRulesOfTheListedRun(t *testing.T) {
	known, err := parseKnownFailures("\ufeff# comment\r\n7\tawaited late: a cause\r\n\n8  stays  fixed: another\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		run
		broken   []judge.Rule
		expected bool
	}{
		{run{seed: 7}, []judge.Rule{judge.Awaited}, true},
		{run{seed: 7}, []judge.Rule{judge.Awaited, judge.Durable}, false},
		{run{seed: 7}, []judge.Rule{aborted}, false},
		{run{seed: 7, order: 1}, []judge.Rule{judge.Awaited}, false},
		{run{seed: 8}, []judge.Rule{judge.Stays}, false},
		{run{seed: 9}, []judge.Rule{judge.Awaited}, false},
	} {
		p := played{run: c.run, figures: figures{Broken: c.broken}}
		if _, expected := known.explain(p); expected != c.expected {
			t.Errorf("%v: expected is %t", p, expected)
		}
	}
	if known.checkOutdated(played{run: run{seed: 7}}) == nil || known.checkOutdated(played{run: run{seed: 8}}) != nil {
		t.Error("only the line that expects a failure is outdated once its seed passes")
	}
	if got := known.seedsBesides([]uint64{7}); !slices.Equal(got, []uint64{8}) {
		t.Errorf("the release check would add the seeds %v, want 8", got)
	}
}

func TestKnownFailures_EachNeedsARuleAndACause(t *testing.T) {
	for _, line := range []string{"7 awaited", "7 awaited late:", "7 awaited flaky: who knows", "7 waited late: a cause", "seven awaited late: a cause",
		"7 durable late: a cause", "7 aborted judge: a cause"} {
		if _, err := parseKnownFailures("\n" + line); err == nil || !strings.Contains(err.Error(), "line 2") {
			t.Errorf("%q gives the error %v", line, err)
		}
	}
}

func TestKnownFailures_MayBeOnePercentOfManySeeds(t *testing.T) {
	all := make([]played, 3*manySeeds)
	for i := range 4 {
		all[i].Broken = []judge.Rule{judge.Awaited}
		if err := checkShareOfFailures(all); (err != nil) != (i == 3) {
			t.Errorf("%d failures in %d seeds: %v", i+1, len(all), err)
		}
	}
}

func TestReleaseSeeds_FollowFromTheVersion(t *testing.T) {
	single, linked := releaseSeeds("1.4.0")
	again, _ := releaseSeeds("1.4.0")
	next, _ := releaseSeeds("1.4.1")
	if !slices.Equal(single, again) || slices.Contains(single, next[manySeeds]) {
		t.Errorf("the fresh ranges begin at %d, again at %d, and for the next version at %d", single[manySeeds], again[manySeeds], next[manySeeds])
	}
	if slices.Max(single) > twoSites || slices.Min(linked) <= twoSites || single[manySeeds] <= 1000 {
		t.Errorf("the seeds are %v and %v", single, linked)
	}
}
