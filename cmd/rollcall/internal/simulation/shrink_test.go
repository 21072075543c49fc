package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/replay"
)

// ordersTried is in how many orders a run with fewer steps may fail. Dropping a step changes all timing after it.
const ordersTried = 4

func shrinkSeed(t *testing.T, r run) {
	if !replay.Exact() {
		t.Fatal("-shrink needs exact replay: use make simulate")
	}
	play := func(r run) played {
		p := r.play(t)
		fmt.Println(p)
		return p
	}
	whole := play(r)
	if !whole.failed() {
		t.Fatal("this run passes, so there is nothing to shrink")
	}
	least := shrink(whole, play)
	t.Errorf("%s\nIt fails with %d of %d steps.\n%s", least.output, len(least.Steps), len(whole.Steps), least.advice())
}

// shrink drops steps one by one, last first, until the run needs each of the others to break the same rule.
func shrink(failing played, play func(run) played) played {
	rule := mainRule(failing.Broken)
	for {
		before := len(failing.Steps)
		for _, step := range slices.Backward(failing.Steps) {
			if fewer, fails := tryWithout(step, failing, rule, play); fails {
				failing = fewer
			}
		}
		if len(failing.Steps) == before {
			return failing
		}
	}
}

// mainRule prefers a rule of the judge, since a run that is given up or exceeds a cap usually does so because of that.
func mainRule(broken []judge.Rule) judge.Rule {
	for _, rule := range broken {
		if rule != aborted && rule != overCap {
			return rule
		}
	}
	return broken[0]
}

func tryWithout(step string, failing played, rule judge.Rule, play func(run) played) (fewer played, fails bool) {
	kept := slices.DeleteFunc(slices.Clone(failing.Steps), func(s string) bool { return s == step })
	if len(kept) == len(failing.Steps) {
		return played{}, false
	}
	for i := range uint64(ordersTried) {
		fewer = play(run{seed: failing.seed, order: failing.order + i, steps: cmp.Or(strings.Join(kept, ","), noSteps)})
		if slices.Contains(fewer.Broken, rule) {
			return fewer, true
		}
	}
	return played{}, false
}

func TestShrink_KeepsOnlyTheStepsThatBreakTheSameRule(t *testing.T) {
	// Steps 2 and 5 break a rule, but without step 4 only in odd orders. Without step 2, another rule breaks.
	play := func(r run) played {
		p := played{run: r}
		p.Steps = slices.DeleteFunc([]string{"1", "2", "3", "4", "5", "6"}, func(step string) bool { return !r.keeps(step) })
		fitsOrder := r.keeps("4") || r.order%2 == 1
		switch {
		case !r.keeps("2"):
			p.Broken = []judge.Rule{judge.Available}
		case r.keeps("5") && fitsOrder:
			p.Broken = []judge.Rule{aborted, judge.Awaited}
		}
		return p
	}
	least := shrink(play(run{seed: 7}), play)
	if got, want := least.command(), "make simulate FLAGS='-seed 7 -order 1 -steps 2,5'"; got != want {
		t.Errorf("the shrunk run is %s, want %s", got, want)
	}
}
