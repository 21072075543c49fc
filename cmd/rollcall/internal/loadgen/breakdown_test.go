package loadgen

import (
	"strings"
	"testing"
)

func TestBreakdown_DividesTheGrowthOfAllNodes(t *testing.T) {
	const follower = `# HELP process_cpu_seconds_total CPU time.
process_cpu_seconds_total 1.5
rollcall_store_seconds_count{op="append"} 4
rollcall_store_seconds_sum{op="append"} 0.5
`
	const leader = follower + `rollcall_proposer_entry_commands_sum 64
rollcall_proposer_entry_commands_count 8
rollcall_proposer_entry_bytes_sum 6.4e+03
`
	before, after := samples{"process_cpu_seconds_total": 2}, samples{}
	if err := after.add(strings.NewReader(follower + leader)); err != nil {
		t.Fatal(err)
	}
	want := Breakdown{AppendMs: 125, WritesPerEntry: 8, WritesPerAppend: 16, LogBytesPerWrite: 100, CPUMicrosPerWrite: 15625}
	if got := breakdown(before, after, 2); got == nil || *got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	if breakdown(nil, after, 2) != nil || breakdown(before, nil, 2) != nil || breakdown(after, after, 2) != nil {
		t.Error("a breakdown without a scrape or without writes")
	}
}
