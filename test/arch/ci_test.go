package arch

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	shellFunction = regexp.MustCompile(`(?m)^(\w+)\(\) \{(?: (.*); \}$|((?s:.*?))^\}$)`)
	// shellCall takes a command's name and its arguments.
	shellCall = regexp.MustCompile(`(?m)(?:^|;|\|\||&&)\s*(?:[A-Z_]+=\S* )*(\w+)((?: [^;|&#\n]*)?)`)
	// workflowParts finds the list of a matrix, and a part that a job names itself.
	workflowParts = regexp.MustCompile(`(?m)^ +(?:part: \[(.*)\]|- run: \.ci/run ([a-z ]+))$`)
)

// ciScript has the bodies of the functions of .ci/run.
type ciScript map[string]string

func parseCI(text string) ciScript {
	s := ciScript{}
	for _, m := range shellFunction.FindAllStringSubmatch(text, -1) {
		s[m[1]] = m[2] + m[3]
	}
	return s
}

// checksOf returns the steps that a function runs, itself or through others, without those that only prepare:
// the steps of timed_builds and of the functions whose names end in _tools.
func (s ciScript) checksOf(function string) (checks []string) {
	if function == "timed_builds" || strings.HasSuffix(function, "_tools") {
		return nil
	}
	for _, m := range shellCall.FindAllStringSubmatch(s[function], -1) {
		switch name := m[1]; {
		case name == "step" || name == "table" || strings.HasPrefix(name, "check_"):
			checks = append(checks, strings.TrimSpace(name+m[2]))
		case name == "start" || name == "beside":
			for lane := range strings.FieldsSeq(m[2]) {
				checks = append(checks, s.checksOf(lane)...)
			}
		case name != "finish":
			checks = append(checks, s.checksOf(name)...)
		}
	}
	return checks
}

// differences compares a full run with the jobs of a workflow.
func (s ciScript) differences(workflow string) (bad []string) {
	inJobs := map[string]bool{}
	for _, m := range workflowParts.FindAllStringSubmatch(workflow, -1) {
		for part := range strings.FieldsSeq(strings.ReplaceAll(m[1]+m[2], ",", " ")) {
			if s["part_"+part] == "" {
				bad = append(bad, "a job runs "+part+", which is no part")
			}
			for _, check := range s.checksOf("part_" + part) {
				inJobs[check] = true
			}
		}
	}
	full := s.checksOf("everything")
	for _, check := range full {
		if !inJobs[check] {
			bad = append(bad, "no job has: "+check)
		}
	}
	for _, check := range slices.Sorted(maps.Keys(inJobs)) {
		if !slices.Contains(full, check) {
			bad = append(bad, "a full run lacks: "+check)
		}
	}
	return bad
}

func TestWorkflow_HasTheStepsOfAFullRun(t *testing.T) {
	text, err := os.ReadFile("../../.ci/run")
	if err != nil {
		t.Fatal(err)
	}
	workflow, err := os.ReadFile("../../.github/workflows/ci.yml")
	if err != nil {
		t.Fatal(err)
	}
	script := parseCI(string(text))
	for _, line := range script.differences(string(workflow)) {
		t.Error(line)
	}
	if n := len(script.checksOf("everything")); n < 40 {
		t.Errorf("only %d steps were found: have the patterns stopped matching?", n)
	}
}

func TestWorkflow_PlantedGapsAreFound(t *testing.T) {
	script := parseCI(`
a_tools() { step "install" true; }
a() { step "a" true; }
b() { # comment
  [ -x b ] || X=1 table "b" true
}
c() { check_c; }
d() { step "d" true; }
lane() { a_tools; b; c; }
everything() {
  start a
  beside lane
}
part_a() { a; d; }
part_b() { b; }
part_c() { c; }
`)
	wantReports(t, script.differences("  part: [a, gone]\n  - run: .ci/run b\n"), "gone, which is no part", "no job has: check_c", `a full run lacks: step "d"`)
}
