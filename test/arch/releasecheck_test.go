package arch

import (
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/need"
)

// outsideReleaseCheck has the targets that are no benchmarks and that the release check still leaves out.
var outsideReleaseCheck = []string{
	"build", "help", "generate", "release-check", // check nothing
	"check", "test", "docs", "apidiff", "lint", "faults", // .ci/run includes them
	"fleet-long",  // only more seeds of a step of .ci/run
	"rnacos-test", // needs another registry
}

var (
	makeRule     = regexp.MustCompile(`(?m)^(\w[\w ./-]*):(?:[^=\n].*)?$`)
	makeVariable = regexp.MustCompile(`\b([A-Z_]+)=`)
)

// releaseCheckGaps compares a Makefile with the output of release-check.sh --list.
func releaseCheckGaps(makefile, list string, outside []string) (bad []string) {
	recipes := map[string]string{}
	for _, m := range makeRule.FindAllStringSubmatch(makefile, -1) {
		for target := range strings.FieldsSeq(m[1]) {
			_, rest, _ := strings.Cut(makefile, "\n"+target+": ## ")
			recipes[target], _, _ = strings.Cut(rest, "\n\n")
		}
	}
	listed := map[string]bool{}
	for _, entry := range slices.Concat(strings.Split(strings.TrimSpace(list), "\n"), outside) {
		target, sizes, _ := strings.Cut(entry, " ")
		listed[target] = true
		recipe, exists := recipes[target]
		if !exists {
			bad = append(bad, target+" is not in the Makefile")
		}
		for _, m := range makeVariable.FindAllStringSubmatch(sizes, -1) {
			if !regexp.MustCompile(`\$\((value )?` + m[1] + `\)`).MatchString(recipe) {
				bad = append(bad, target+" ignores "+m[1]+", and so would run at its full size")
			}
		}
	}
	for _, target := range slices.Sorted(maps.Keys(recipes)) {
		if recipes[target] == "" {
			bad = append(bad, target+" has no ## comment for make help")
		}
		if !listed[target] && !strings.HasPrefix(target, "bench") {
			bad = append(bad, target+" needs a line in scripts/release-check.sh, or a name with bench- if it only measures")
		}
	}
	return bad
}

func TestMakefile_EachTargetIsAProofOrABenchmark(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		need.Skipf(t, "needs bash")
	}
	makefile, err := os.ReadFile("../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	list, err := exec.Command("bash", "../../scripts/release-check.sh", "--list").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, list)
	}
	for _, line := range releaseCheckGaps(string(makefile), string(list), outsideReleaseCheck) {
		t.Error(line)
	}
}

func TestMakefile_PlantedGapsAreFound(t *testing.T) {
	const makefile = `
SIZE := 1
build: ## builds

proof: SEEDS ?= 9
proof: ## proves
	run $(SEEDS)

bench-a: ## measures
	run $(FLAGS)

bench-b bench-c:

new: ## is in no list
`
	wantReports(t, releaseCheckGaps(makefile, "proof SEEDS=1 FLAGS=-v\ngone\n", []string{"build"}),
		"proof ignores FLAGS", "gone is not", "bench-b has no", "bench-c has no", "new needs")
}
