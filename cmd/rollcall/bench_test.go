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

func TestShowBench_HasPercentilesOnlyOfEnoughSamples(t *testing.T) {
	for samples, want := range map[int]string{99: " - - 3.00 0 0 list: too few samples for percentiles; the median of 99 is 1.00 ms", 100: " 1.00 2.00 3.00 0 0"} {
		got := output.Render(func(text *output.Text) {
			showBench(text, loadgen.Report{Op: "list", Samples: samples, P50Ms: 1, P99Ms: 2, MaxMs: 3})
		})
		if !strings.HasSuffix(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("%d samples: printed\n%s", samples, got)
		}
	}
}

func TestShowFigures_HasRangesAndPercentilesOnlyOfEnoughSamples(t *testing.T) {
	for samples, unit := range map[int]string{99: "slowest of a turn, ms", 100: "p99 ms"} {
		got := output.Render(func(text *output.Text) {
			showFigures(text, []loadgen.Figure{{Unit: "p99 ms", Value: 2.5, ValueRange: &loadgen.Range{Min: 1.25, Max: 300.4}, SamplesPerTurn: samples}})
		})
		if !strings.Contains(got, unit+"  2.50 (1.25 to 300)  -") {
			t.Errorf("%d samples: printed\n%s", samples, got)
		}
	}
}
