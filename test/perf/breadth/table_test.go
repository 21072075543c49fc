package breadth

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
)

// A smaller cost counts as this many milliseconds in the growth, which would otherwise be a ratio of noise.
const leastOfRoute, leastOfCommand = 1, 10

// row is an operation with its contenders, of which old and rival may be nil.
type row struct {
	op                       *operation
	usual, large, old, rival *contender
	err                      error
}

type table struct {
	rows []row
	// start is the CPU time in which every command starts, in milliseconds.
	start float64
}

func millis(d time.Duration) float64 { return d.Seconds() * 1000 }

func (c *contender) series(of func(cost) float64) (s turns.Series) {
	for _, one := range c.costs {
		s.Add(of(one))
	}
	return s
}

func (c *contender) median(of func(cost) float64) float64 { return c.series(of).Median() }

func nodeCPU(c cost) float64    { return millis(c.node) }
func commandCPU(c cost) float64 { return millis(c.command) }
func allCPU(c cost) float64     { return millis(c.node + c.command) }
func allocated(c cost) float64  { return c.allocated / (1 << 20) }
func requests(c cost) float64   { return c.requests }
func output(c cost) float64     { return float64(c.output) / (1 << 10) }

func (t table) growth(r row) float64 {
	work := func(c cost) float64 { return max(allCPU(c)-t.start, leastOfCommand) }
	if isRoute(r.op.line) {
		work = func(c cost) float64 { return max(nodeCPU(c), leastOfRoute) }
	}
	return r.large.series(work).Over(r.usual.series(work)).Median()
}

// excess is the growth as a multiple of its limit.
func (t table) excess(r row) float64 {
	if r.err != nil {
		return math.Inf(1)
	}
	return t.growth(r) / r.op.limit
}

func (t table) print(out io.Writer) {
	slices.SortStableFunc(t.rows, func(a, b row) int { return cmp.Compare(t.excess(b), t.excess(a)) })
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\tgrowth\tlimit\tCPU 1×\tCPU 10×\tMiB allocated\trequests\tKiB of output\tof previous\toperation")
	for _, r := range t.rows {
		fmt.Fprintf(w, "%s\t%s\n", strings.Join(t.cells(r), "\t"), r.op.name())
	}
	_ = w.Flush()
	fmt.Fprintf(out, "CPU is in ms, node + command. Growth leaves out the %.0f ms in which a command starts, and takes a route for at least %d ms and a command for %d.\n",
		t.start, leastOfRoute, leastOfCommand)
	for _, r := range t.rows {
		if r.rival != nil && r.err == nil {
			fmt.Fprintf(out, "At 10×, `%s` takes %s of the CPU of `%s`.\n", r.op.name(), r.large.series(allCPU).Over(r.rival.series(allCPU)).Text(2), r.rival.op.name())
		}
	}
}

func (t table) cells(r row) []string {
	if r.err != nil {
		return []string{"FAILED", "", "", "", "", "", "", "", ""}
	}
	mark, ofPrevious := "", ""
	if t.excess(r) > 1 {
		mark = "OVER"
	}
	if r.old != nil {
		ofPrevious = r.large.series(allCPU).Over(r.old.series(allCPU)).Text(3)
	}
	both := func(of func(cost) float64) string {
		return fmt.Sprintf("%.0f/%.0f", r.usual.median(of), r.large.median(of))
	}
	return []string{
		mark, fmt.Sprintf("%.1f", t.growth(r)), fmt.Sprint(r.op.limit), r.usual.cpuText(), r.large.cpuText(),
		both(allocated), both(requests), both(output), ofPrevious,
	}
}

func (c *contender) cpuText() string {
	if isRoute(c.op.line) {
		return fmt.Sprintf("%.1f", c.median(nodeCPU))
	}
	return fmt.Sprintf("%.0f+%.0f", c.median(nodeCPU), c.median(commandCPU))
}

func TestTable_HasFailuresFirstAndMarksWhatIsOverItsLimit(t *testing.T) {
	measured := func(line string, limit float64, usual, large time.Duration) row {
		op := &operation{line: line, limit: limit}
		return row{op: op, usual: &contender{op: op, costs: []cost{{node: usual}}}, large: &contender{op: op, costs: []cost{{node: large}}}}
	}
	var text strings.Builder
	table{rows: []row{
		measured("/all", everything, time.Second, 10*time.Second),
		measured("/one", single, time.Second, 4*time.Second),
		{op: &operation{line: "/broken"}, err: errors.New("404")},
	}}.print(&text)
	rows := strings.Split(text.String(), "\n")[1:]
	for i, want := range [][2]string{{"FAILED", "/broken"}, {"OVER", "/one"}, {"10.0", "/all"}} {
		cells := strings.Fields(rows[i])
		if got := [2]string{cells[0], cells[len(cells)-1]}; got != want {
			t.Errorf("row %d is %q, want %q", i+1, rows[i], want)
		}
	}
}
