package main

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/loadgen"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
)

func TestShowBench_BreakdownIsATable(t *testing.T) {
	got := output.Render(func(text *output.Text) {
		showBench(text, loadgen.Report{Writes: &loadgen.Breakdown{ForwardMs: 3.5, CommitMs: 1.25}})
	})
	if !strings.Contains(got, "\nFORWARD MS  COMMIT MS  ") || !strings.Contains(got, "\n3.50        1.25       ") {
		t.Errorf("printed\n%s", got)
	}
}

func TestShowComparison_AddsATableForTheFleets(t *testing.T) {
	got := output.Render(func(text *output.Text) {
		showComparison(text, []loadgen.Comparison{{Load: "HTTP list"}, {
			Load:          "fleet start",
			RollcallFleet: &loadgen.FleetReport{PushesPerSubscription: 1.5}, PeerFleet: &loadgen.FleetReport{PushesPerSubscription: 2.25},
		}})
	})
	if strings.Count(got, "PUSHES/SUBSCRIPTION") != 1 || !strings.Contains(got, " 1.50\nfleet, peer ") || !strings.HasSuffix(got, " 2.25\n") {
		t.Errorf("printed\n%s", got)
	}
}
