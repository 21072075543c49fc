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
