package breadth

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
)

var (
	selection = flag.String("cases", "", "run only the operations whose names match this regular expression")
	rounds    = flag.Int("turns", 0, "turns of each operation at each size; by default 3, or 1 if that takes long")
	previous  = flag.String("previous", os.Getenv("ROLLCALL_PREVIOUS"), "another binary, which takes turns at the larger size")
	linger    = flag.Duration("linger", 0, "keep the larger node for so long afterwards, for a profiler")
)

// censusAge is a little more than the time for which a node shares one census of its clients.
const censusAge = 1600 * time.Millisecond

// By default an operation gets usualTurns, unless its first round takes longer than longRound.
const usualTurns, longRound = 3, 2500 * time.Millisecond

// contender is an operation at a site, with its cost in each turn.
type contender struct {
	site  *site
	op    *operation
	costs []cost
}

// BenchmarkBreadth prints the table, and fails if an operation does. Growth beyond a limit is only marked.
func BenchmarkBreadth(b *testing.B) {
	selected, err := regexp.Compile(*selection)
	if err != nil {
		b.Fatal(err)
	}
	binary, err := nodes.Build(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	usual, large := newSite(b, binary, 1), newSite(b, binary, 10)
	var old *site
	if *previous != "" {
		old = newSite(b, *previous, 10)
	}
	results := table{start: startCost(usual)}
	for _, op := range operations() {
		if !selected.MatchString(op.name()) {
			continue
		}
		r := row{op: op, usual: &contender{site: usual, op: op}, large: &contender{site: large, op: op}}
		if old != nil {
			r.old = &contender{site: old, op: op}
		}
		if op.rival != nil {
			r.rival = &contender{site: large, op: op.rival}
		}
		r.err = takeTurns(r.usual, r.large, r.old, r.rival)
		if r.err != nil {
			b.Error(r.err)
		}
		results.rows = append(results.rows, r)
	}
	results.print(os.Stdout)
	if *linger > 0 {
		fmt.Printf("The larger node is at %s, its profiler at %s, and its files are in %s.\n", large.node.HTTP, large.profiler, large.dir)
		time.Sleep(*linger)
	}
}

// takeTurns passes over the contenders that are nil, and ends at the first failure.
func takeTurns(contenders ...*contender) error {
	contenders = slices.DeleteFunc(contenders, func(c *contender) bool { return c == nil })
	began := time.Now()
	for turn, c := range turns.Alternate(cmp.Or(*rounds, usualTurns), contenders...) {
		if *rounds == 0 && turn == len(contenders) && time.Since(began) > longRound {
			break
		}
		if c.op.sharesCensus && turn%len(contenders) == 0 {
			time.Sleep(censusAge)
		}
		cost, err := c.site.measure(c.op)
		if err != nil {
			return err
		}
		c.costs = append(c.costs, cost)
	}
	return nil
}

// startCost is the CPU time in which every command starts, in milliseconds.
func startCost(s *site) float64 {
	var all turns.Series
	for range 9 {
		_, cpu, err := s.run("version", 0)
		s.check(err)
		all.Add(millis(cpu))
	}
	return all.Median()
}
