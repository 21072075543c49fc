package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/need"
)

// exists tells whether a test of the form package.TestName is in the tree.
func exists(t *testing.T, test string) bool {
	t.Helper()
	at := strings.LastIndex(test, ".")
	files, err := filepath.Glob(filepath.Join("../..", test[:at], "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	begins := regexp.MustCompile(`(?m)^func ` + test[at+1:] + `\(`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if begins.Match(text) {
			return true
		}
	}
	return false
}

func TestMatrix_EveryTestIsThere(t *testing.T) {
	for _, e := range matrix {
		for _, test := range e.Tests {
			if !exists(t, test) {
				t.Errorf("%s: no test %s", e.ID, test)
			}
		}
	}
}

// A test runs once in the long form when it has one of its own, and again and again if not.
func TestLongForm_EveryTestHasOneOrIsRepeated(t *testing.T) {
	for _, test := range longForms {
		if !exists(t, test) {
			t.Errorf("no test %s", test)
		}
	}
	entries := []entry{{"M1", "a fault", []string{longForms[0], "test/integration/consensus.TestX"}}, {"M2", "another", []string{longForms[0], "test/e2e.TestY"}}}
	got := map[string]string{}
	for _, g := range groups(entries) {
		for _, name := range g.names {
			got[name] += strings.Join(g.arguments(true), " ")
		}
	}
	for name, want := range map[string]string{"TestCluster_HistoriesAreLinearizable": "-count=1", "TestX": "-count=5", "TestY": "-count=1"} {
		if strings.Count(got[name], "-count=") != 1 || !strings.Contains(got[name], want) {
			t.Errorf("%s runs with %q, want %s once", name, got[name], want)
		}
	}
}

// TestPlanted_ApplyToTheCodeAsItIs keeps the planted faults up to date: whether tests catch
// them takes longer and is for scripts/faults.sh planted.
func TestPlanted_ApplyToTheCodeAsItIs(t *testing.T) {
	all, err := load("planted" + string(filepath.ListSeparator) + "../compat/planted")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all {
		for _, test := range p.catches {
			if !exists(t, test) {
				t.Errorf("%s: no test %s", p.name, test)
			}
		}
		for _, rule := range p.rules {
			if !slices.Contains(judge.Rules, judge.Rule(rule)) {
				t.Errorf("%s: the judge has no rule %s", p.name, rule)
			}
		}
		if p.what == "" || len(p.catches)+len(p.rules) == 0 {
			t.Errorf("%s says not what it does, or nothing catches it", p.name)
		}
	}
	t.Chdir("../..")
	for _, p := range all {
		if _, err := p.overlay(t.TempDir()); err != nil {
			t.Error(err)
		}
	}
}

func TestGather_AnythingLostOrFailedOrNotRunIsBad(t *testing.T) {
	const test = "pkg.TestX"
	entries := []entry{{"M1", "a fault", []string{test}}}
	good := figures.Row{Test: "TestX", Rounds: 2, Operations: 10, Acknowledged: 9, Lost: 0, FalseEvictions: -1, Immortals: -1, OutageMs: 40}
	ran := map[string]*outcome{test: {passed: 1}}
	for name, tc := range map[string]struct {
		change   func(*figures.Row)
		outcomes map[string]*outcome
		bad      bool
	}{
		"held":     {func(*figures.Row) {}, ran, false},
		"lost":     {func(r *figures.Row) { r.Lost = 1 }, ran, true},
		"evicted":  {func(r *figures.Row) { r.FalseEvictions = 1 }, ran, true},
		"immortal": {func(r *figures.Row) { r.Immortals = 1 }, ran, true},
		"failed":   {func(*figures.Row) {}, map[string]*outcome{test: {failed: 1}}, true},
		"not run":  {func(*figures.Row) {}, map[string]*outcome{}, true},
		"skipped":  {func(r *figures.Row) { r.Skipped = true }, map[string]*outcome{test: {skipped: 1}}, false},
	} {
		r := figures.Row{
			Test: good.Test, Rounds: good.Rounds, Operations: good.Operations, Acknowledged: good.Acknowledged, Lost: good.Lost,
			FalseEvictions: good.FalseEvictions, Immortals: good.Immortals, OutageMs: good.OutageMs,
		}
		tc.change(&r)
		lines := gather(entries, map[string][]*figures.Row{"TestX": {&r}}, tc.outcomes)
		for noSkips, want := range map[string]bool{"": tc.bad, "1": tc.bad || r.Skipped} {
			t.Setenv(need.NoSkipsVariable, noSkips)
			if len(lines) != 1 || lines[0].bad() != want {
				t.Errorf("%s, no skips %q: %+v", name, noSkips, lines)
			}
		}
	}
}

func TestCatch_FailsWhenNoFaultHasThatName(t *testing.T) {
	if code := catch("planted", "no such fault", true); code != 2 {
		t.Errorf("exit code %d, want 2", code)
	}
}
