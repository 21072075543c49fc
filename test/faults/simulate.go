package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/testkit/need"
	"github.com/rollcall-io/rollcall/internal/testkit/replay"
)

const (
	simulation = "cmd/rollcall/internal/simulation"
	// seeds is within how many seeds the simulation must catch a fault.
	seeds = 50
)

// brokenRule matches the simulation's report of a violation.
var brokenRule = regexp.MustCompile(`seed \d+ breaks the rule "([^"]+)"`)

// simulate builds the simulation in dir with the fault planted, and searches the seeds.
// With exact replay, the same seed catches a fault every time.
func (p plant) simulate(dir string, planted replay.Overlay) (string, error) {
	exact, err := replay.NewOverlay(dir)
	if err != nil && need.NoSkips() {
		return "", err
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "faults: %s is planted on the stock runtime: %v\n", p.name, err)
	}
	maps.Copy(planted.Replace, exact.Replace)
	overlay, err := planted.Write(dir)
	if err != nil {
		return "", err
	}
	binary := filepath.Join(dir, "simulation.test")
	if out, err := goTest(overlay, "-c", "-o", binary, "./"+simulation); err != nil {
		return "", fmt.Errorf("build the simulation: %w\n%s", err, out)
	}
	return search(p.rules, func(seed int) ([]byte, error) {
		cmd := exec.Command(binary, "-test.run=^TestSimulation$", "-seed="+strconv.Itoa(seed+p.seedOffset()))
		cmd.Dir = simulation
		return cmd.CombinedOutput()
	}), nil
}

// seedOffset is where the seeds with the fault's number of sites begin.
func (p plant) seedOffset() int {
	if p.sites == "2" {
		return 1_000_000
	}
	return 0
}

// search plays seeds until one breaks one of the rules. A seed that fails in another way proves nothing.
func search(rules []string, play func(seed int) (output []byte, err error)) (verdict string) {
	var failed []int
	for seed := 1; seed <= seeds; seed++ {
		out, err := play(seed)
		if err == nil {
			continue
		}
		for _, m := range brokenRule.FindAllSubmatch(out, -1) {
			if rule := string(m[1]); slices.Contains(rules, rule) {
				return fmt.Sprintf("%s by seed %d: %s", caught, seed, rule)
			}
		}
		failed = append(failed, seed)
	}
	if len(failed) > 0 {
		return fmt.Sprintf("%s, but seeds %v failed otherwise", missed, failed)
	}
	return missed
}
