package perf

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

// contender is a cluster that takes short turns with another, so that both see the same drift of the machine's speed.
type contender struct {
	b     *testing.B
	nodes []*nodes.Node
	size  int
	// sent goes on from turn to turn, so that no turn finds its services in the CPU's cache.
	sent atomic.Int64
}

// grow registers more instances and returns their rate.
func (c *contender) grow(by int) float64 {
	began := time.Now()
	load(c.b, c.nodes, conns, register, between(c.size, c.size+by))
	c.size += by
	return float64(by) / time.Since(began).Seconds()
}

// rate sends a request for one turn and returns how many were sent a second.
func (c *contender) rate(r request) float64 {
	began, before, next := time.Now(), c.sent.Load(), during(300*time.Millisecond, c.size)
	load(c.b, c.nodes, conns, r, func(int) (int, bool) { return next(int(c.sent.Add(1))) })
	return float64(c.sent.Load()-before) / time.Since(began).Seconds()
}

// inTurns describes the ratios of a's rate to b's. They go first in turn.
func inTurns(turns int, a, b *contender, rate func(*contender) float64) string {
	ratios := make([]float64, turns)
	for i := range ratios {
		if i%2 == 0 {
			ratios[i] = rate(a) / rate(b)
		} else {
			ratios[i] = 1 / rate(b) * rate(a)
		}
	}
	slices.Sort(ratios)
	return fmt.Sprintf("%.2f (quartiles %.2f and %.2f)", ratios[turns/2], ratios[turns/4], ratios[3*turns/4])
}

// cacheLists lists every service on every node: the first list renders it.
func cacheLists(b *testing.B, all []*nodes.Node, size int) {
	for _, n := range all {
		load(b, []*nodes.Node{n}, conns, list, func(i int) (int, bool) { return i * perService, i < size/perService })
	}
}

// BenchmarkBeside grows a cluster of this build and one of -previous in turns, and prints the ratios of
// their rates and of their CPU time. The latter includes what a cluster does during the other's turn.
func BenchmarkBeside(b *testing.B) {
	const step = 5000
	if *previous == "" || *instances < step || *instances%step != 0 {
		b.Fatalf("needs -previous BINARY, and -instances as a multiple of %d", step)
	}
	current := &contender{b: b, nodes: nodes.Start(b, binary(b), *members).Nodes()}
	other := &contender{b: b, nodes: nodes.Start(b, *previous, *members).Nodes()}
	compare := func(name string, turns int, rate func(*contender) float64) {
		each := func(c *contender) func() float64 {
			used, done := total(b, cpuTime, c.nodes...), int64(c.size)+c.sent.Load()
			return func() float64 {
				return (total(b, cpuTime, c.nodes...) - used) / float64(int64(c.size)+c.sent.Load()-done)
			}
		}
		ours, theirs := each(current), each(other)
		rates := inTurns(turns, current, other, rate)
		fmt.Printf("%-8s %s of the previous rate; %.0f and %.0f µs CPU each\n", name, rates, 1e6*ours(), 1e6*theirs())
	}
	compare("register", *instances/step, func(c *contender) float64 { return c.grow(step) })
	compare("beat", 41, func(c *contender) float64 { return c.rate(beat) })
	cacheLists(b, slices.Concat(current.nodes, other.nodes), *instances)
	compare("list", 41, func(c *contender) float64 { return c.rate(list) })
}
