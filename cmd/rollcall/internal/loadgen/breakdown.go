package loadgen

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"strconv"
	"strings"
)

// Breakdown says what the writes of a run cost, by the metrics of the nodes in
// Options.Addrs. Times are means. Writes of other clients during the run are included.
type Breakdown struct {
	// ForwardMs is a follower's call to the leader. It contains CommitMs, the time from
	// handing an entry to Raft until it is applied, which contains AppendMs on each node.
	ForwardMs      float64 `json:"forwardMs"`
	CommitMs       float64 `json:"commitMs"`
	AppendMs       float64 `json:"appendMs"`
	WritesPerEntry float64 `json:"writesPerEntry"`
	// WritesPerAppend is how many writes share one durable append on a node.
	WritesPerAppend  float64 `json:"writesPerAppend"`
	LogBytesPerWrite float64 `json:"logBytesPerWrite"`
	// CPUMicrosPerWrite is the sum over the nodes.
	CPUMicrosPerWrite float64 `json:"cpuMicrosPerWrite"`
}

// samples maps a series, as /metrics prints it, to its sum over the nodes.
type samples map[string]float64

const maxMetricsBytes = 16 << 20

func (s samples) add(exposition io.Reader) error {
	lines := bufio.NewScanner(io.LimitReader(exposition, maxMetricsBytes))
	for lines.Scan() {
		series, text, _ := strings.Cut(lines.Text(), " ")
		if value, err := strconv.ParseFloat(text, 64); err == nil {
			s[series] += value
		}
	}
	return lines.Err()
}

// scrape returns nil if a node does not show its metrics; the run is valid without them.
func (f *fleet) scrape(ctx context.Context) samples {
	all := samples{}
	for node := range f.opts.Addrs {
		status, body, _, err := f.send(ctx, http.MethodGet, node, "/metrics")
		if err != nil || status != http.StatusOK || all.add(strings.NewReader(body)) != nil {
			return nil
		}
	}
	return all
}

// breakdown returns nil if a scrape failed or the leader is not among the nodes.
func breakdown(before, after samples, nodes int) *Breakdown {
	const writes, appends = "rollcall_proposer_entry_commands_sum", `rollcall_store_seconds_count{op="append"}`
	if before == nil || after[writes] <= before[writes] {
		return nil
	}
	per := func(series, unit string) float64 {
		if after[unit] <= before[unit] {
			return 0
		}
		return (after[series] - before[series]) / (after[unit] - before[unit])
	}
	mean := func(histogram string) float64 { return per(histogram+"_sum", histogram+"_count") }
	return &Breakdown{
		ForwardMs:         1e3 * mean("rollcall_forward_seconds"),
		CommitMs:          1e3 * mean("rollcall_proposer_entry_seconds"),
		AppendMs:          1e3 * per(`rollcall_store_seconds_sum{op="append"}`, appends),
		WritesPerEntry:    mean("rollcall_proposer_entry_commands"),
		WritesPerAppend:   float64(nodes) * per(writes, appends),
		LogBytesPerWrite:  per("rollcall_proposer_entry_bytes_sum", writes),
		CPUMicrosPerWrite: 1e6 * per("process_cpu_seconds_total", writes),
	}
}
