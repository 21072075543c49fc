package perf

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
)

// contender is a cluster that takes short turns with another, so that both see the same drift of the machine's speed.
type contender struct {
	b     *testing.B
	nodes []*nodes.Node
	size  int
	// sent goes on from turn to turn, so that no turn finds its services in the CPU's cache.
	sent atomic.Int64
}

// grow registers more instances and returns their number.
func (c *contender) grow(by int) int {
	load(c.b, c.nodes, conns, register, between(c.size, c.size+by))
	c.size += by
	return by
}

// send repeats a request for some time and returns how many were sent.
func (c *contender) send(r request, d time.Duration) int {
	before, next := c.sent.Load(), during(d, c.size)
	load(c.b, c.nodes, conns, r, func(int) (int, bool) { return next(int(c.sent.Add(1))) })
	return int(c.sent.Load()-before) - conns // each connection ends with one call that sends nothing
}

// throughput is a contender's requests a second, and the CPU time of its nodes for each.
type throughput struct{ rate, micros turns.Series }

// inTurns times n turns of work, which returns its number of requests. tidy, unless nil, follows each untimed.
func inTurns(n int, a, b *contender, work func(*contender) int, tidy func(*contender)) (ofA, ofB throughput) {
	for _, c := range turns.Alternate(n, a, b) {
		t := &ofA
		if c == b {
			t = &ofB
		}
		used, began := total(c.b, cpuTime, c.nodes...), time.Now()
		requests := float64(work(c))
		t.rate.Add(requests / time.Since(began).Seconds())
		t.micros.Add(1e6 * (total(c.b, cpuTime, c.nodes...) - used) / requests)
		if tidy != nil {
			tidy(c)
		}
	}
	return ofA, ofB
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
	const step, turn = 5000, 300 * time.Millisecond
	if *previous == "" || *instances < turns.Enough*step || *instances%step != 0 {
		b.Fatalf("needs -previous BINARY, and -instances as a multiple of %d from %d", step, turns.Enough*step)
	}
	current := &contender{b: b, nodes: nodes.Start(b, binary(b), *members).Nodes()}
	other := &contender{b: b, nodes: nodes.Start(b, *previous, *members).Nodes()}
	compare := func(name string, n int, work func(*contender) int) {
		each := func(c *contender) func() float64 {
			used, done := total(b, cpuTime, c.nodes...), int64(c.size)+c.sent.Load()
			return func() float64 {
				return (total(b, cpuTime, c.nodes...) - used) / float64(int64(c.size)+c.sent.Load()-done)
			}
		}
		ours, theirs := each(current), each(other)
		a, p := inTurns(n, current, other, work, nil)
		fmt.Printf("%-8s %s of the previous rate; %.0f and %.0f µs CPU each\n", name, a.rate.Over(p.rate).Text(2), 1e6*ours(), 1e6*theirs())
	}
	compare("register", *instances/step, func(c *contender) int { return c.grow(step) })
	compare("beat", 41, func(c *contender) int { return c.send(beat, turn) })
	cacheLists(b, slices.Concat(current.nodes, other.nodes), *instances)
	compare("list", 41, func(c *contender) int { return c.send(list, turn) })
}
