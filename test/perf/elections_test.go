//go:build linux

package perf

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/netns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

var rounds = flag.Int("rounds", 200, "faults in BenchmarkElections")

const (
	// outage outlasts the election timeout; hiccup lies between a quarter of it and the whole.
	outage = 1500 * time.Millisecond
	hiccup = 300 * time.Millisecond
)

// disturbance is a fault that leaves the leader able to lead. Nodes are given by number.
type disturbance struct {
	name          string
	run           func(leader, follower int)
	rounds, terms int
}

// BenchmarkElections counts the terms that begin although the leader is healthy. To compare with
// another version, name its binary in ROLLCALL_BINARY. It needs root.
func BenchmarkElections(b *testing.B) {
	network := netns.New(b, 3)
	path := binary(b)
	c := nodes.NewAt(b, network, path, 3)
	for _, n := range c.Nodes() {
		n.Command = []string{path} // without the flags that older versions lack
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	defer c.Write(2, 100*time.Millisecond, c.Nodes).Stop()
	term := func() int { return int(total(b, "rollcall_raft_term", c.Leader())) }
	all := disturbances(network, c.Nodes())
	for round, before := 0, term(); round < *rounds; round++ {
		d, leader := &all[round%len(all)], slices.Index(c.Nodes(), c.Leader())
		d.run(leader, (leader+1+round/len(all)%2)%3)
		awaitLevel(b, c)
		after := term()
		d.rounds, d.terms, before = d.rounds+1, d.terms+after-before, after
		fmt.Printf("\r%d of %d rounds, term %d", round+1, *rounds, after)
	}
	fmt.Println()
	for _, d := range all {
		fmt.Printf("%-26s %3d rounds %3d new terms\n", d.name, d.rounds, d.terms)
	}
}

// awaitLevel waits until every node has applied a new write: a second fault before that would
// take the leader's majority.
func awaitLevel(b *testing.B, c *nodes.Cluster) {
	const applied = "rollcall_raft_applied_index"
	index := total(b, applied, c.Leader())
	for _, n := range c.Nodes() {
		c.Within(patience, n.ID+" level", func() bool {
			time.Sleep(100 * time.Millisecond) // scrapes must not become the load
			return total(b, applied, n) > index
		})
	}
}

func disturbances(network *netns.Network, all []*nodes.Node) []disturbance {
	heal := func() { time.Sleep(outage); network.Heal() }
	pause := func(i int, d time.Duration) {
		all[i].Signal(syscall.SIGSTOP)
		time.Sleep(d)
		all[i].Signal(syscall.SIGCONT)
	}
	return []disturbance{
		{name: "leader to follower cut", run: func(l, f int) { network.Cut(l, f); heal() }},
		{name: "follower to leader cut", run: func(l, f int) { network.Cut(f, l); heal() }},
		{name: "follower isolated", run: func(_, f int) { network.Isolate(f); heal() }},
		{name: "follower paused", run: func(_, f int) { pause(f, outage) }},
		{name: "leader paused briefly", run: func(l, _ int) { pause(l, hiccup) }},
		{name: "all cores busy", run: func(int, int) { burn(outage) }},
	}
}

// burn keeps four threads per core busy.
func burn(d time.Duration) {
	threads := 4 * runtime.NumCPU()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(threads))
	var group sync.WaitGroup
	for range threads {
		group.Go(func() {
			for began := time.Now(); time.Since(began) < d; {
			}
		})
	}
	group.Wait()
}
