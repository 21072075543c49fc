package perf

import (
	"fmt"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// loneNode is one build's node, with the milliseconds from each of its starts to its first write.
type loneNode struct {
	node          *nodes.Node
	empty, killed turns.Series
}

func newLoneNode(b *testing.B, binary string) *loneNode {
	b.Helper()
	return &loneNode{node: nodes.New(b, binary, 1).Nodes()[0]}
}

// firstWrite starts the node, registers an instance as soon as it can, and kills the node.
func (l *loneNode) firstWrite(b *testing.B, instance nodes.Instance) (milliseconds float64) {
	b.Helper()
	began := time.Now()
	l.node.Start()
	defer l.node.Kill()
	for time.Since(began) < wait.Patience {
		answer, err := l.node.Register(instance)
		if err == nil && answer.OK() {
			return time.Since(began).Seconds() * 1000
		}
		time.Sleep(time.Millisecond)
	}
	b.Fatalf("no write succeeded:\n%s", l.node.Log())
	return 0
}

// BenchmarkLoneStart starts a lone node of this build and one of -previous in turns, on an empty directory and after a kill.
func BenchmarkLoneStart(b *testing.B) {
	if *previous == "" {
		b.Fatal("needs -previous BINARY")
	}
	current := newLoneNode(b, binary(b))
	other := newLoneNode(b, *previous)
	for _, l := range turns.Alternate(15, current, other) {
		l.empty.Add(l.firstWrite(b, nodes.Instance{Service: "orders", IP: "127.0.0.2", Port: 8080}))
		l.killed.Add(l.firstWrite(b, nodes.Instance{Service: "orders", IP: "127.0.0.3", Port: 8080}))
		l.node.Wipe()
	}
	report := func(name string, ours, theirs turns.Series) {
		fmt.Printf("%-16s %s ms, previous %s ms, ratio %s\n", name, ours.Text(0), theirs.Text(0), ours.Over(theirs).Text(3))
	}
	report("empty directory", current.empty, other.empty)
	report("after a kill", current.killed, other.killed)
}
