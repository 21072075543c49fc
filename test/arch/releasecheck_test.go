package arch

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/test/internal/need"
)

// The release check keeps a target's pass while these files are unchanged.
func TestTargetInputs_AreTheProductAndTheTestsThatATargetReaches(t *testing.T) {
	if _, err := exec.LookPath("make"); err != nil || exec.Command("git", "rev-parse", "--git-dir").Run() != nil {
		need.Skipf(t, "needs make and a clone")
	}
	const simulation, browser = "cmd/rollcall/internal/simulation/simulation_test.go", "test/console/run"
	for target, c := range map[string]struct{ with, without []string }{
		"simulate":      {[]string{simulation, "test/cluster/cluster.go"}, []string{browser, "docs/performance.md"}},
		"console-daily": {[]string{browser}, []string{simulation, "docs/performance.md"}},
		"power-cuts":    {[]string{"test/powercut/run", "test/e2e/nodes/cluster.go"}, []string{"test/compat/run", "test/internal/flood/flood_test.go"}},
		"test-long":     {[]string{simulation, browser}, []string{"docs/performance.md"}},
	} {
		out, err := exec.Command("bash", "../../scripts/target-inputs.sh", target).Output()
		if err != nil {
			t.Fatalf("%s: %v", target, err)
		}
		inputs := strings.Split(string(out), "\n")
		for _, file := range append(c.with, "go.mod", "cmd/rollcall/VERSION", "grpcapi/server.go") {
			if !slices.Contains(inputs, file) {
				t.Errorf("%s would keep its pass after a change of %s", target, file)
			}
		}
		for _, file := range c.without {
			if slices.Contains(inputs, file) {
				t.Errorf("%s would lose its pass after a change of %s", target, file)
			}
		}
	}
}
