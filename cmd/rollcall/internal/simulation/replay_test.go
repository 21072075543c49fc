package simulation

import (
	"bytes"
	"flag"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/replay"
)

var wantsReplay = flag.Bool("wants-replay", false, "run the tests of exact replay also on the stock runtime, where they fail, as CI does")

func needsOverlay(t *testing.T) {
	if !replay.Exact() && !*wantsReplay {
		t.Skip("this needs the overlay: scripts/simulate.sh -run TestExactReplay")
	}
}

// The second run prints its logs, and has another directory and a second process beside it.
func TestExactReplay_ASeedGivesTheSameTraceTwice(t *testing.T) {
	needsOverlay(t)
	first := run{seed: fixedSeeds[0]}.play(t)
	defer func(old string) { *nodeLogs = old }(*nodeLogs)
	*nodeLogs = "debug"
	beside := make(chan played)
	go func() { beside <- run{seed: first.seed, order: 1}.play(t) }()
	second := first.play(t)
	other := <-beside
	if first.Trace == "" || second.Trace != first.Trace {
		t.Errorf("the same run gave two traces; internal/testkit/replay/DESIGN.md says how to find the cause:\n%v\n%v", first, second)
	}
	if other.Trace == first.Trace {
		t.Errorf("another order gave the same trace:\n%v\n%v", first, other)
	}
}

// Every process of such a server would draw the same numbers for its hash tables.
func TestExactReplay_NoProgramButATestCanBeBuiltWithTheOverlay(t *testing.T) {
	needsOverlay(t)
	dir := t.TempDir()
	overlay, err := replay.NewOverlay(dir)
	if err != nil {
		t.Fatal(err)
	}
	path, err := overlay.Write(dir)
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "main.go")
	save(t, program, []byte("package main\n\nfunc main() {}\n"))
	output, err := exec.Command("go", "build", "-overlay", path, "-o", filepath.Join(dir, "program"), program).CombinedOutput()
	if err == nil || !bytes.Contains(output, []byte("overlayIsOnlyForTheSimulation")) {
		t.Errorf("the linker was to refuse the program; its result was %v: %s", err, output)
	}
}
