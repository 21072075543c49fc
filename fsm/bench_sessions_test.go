package fsm

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

const (
	// benchSessions publish at once, and a busy leader puts about perEntry of their commands into one entry.
	benchSessions = 64
	perEntry      = 32
)

// discardedEvents makes Apply build its events, as it does on a node.
type discardedEvents struct{}

func (discardedEvents) EventsApplied(time.Time, []notify.ServiceEvent) {}
func (discardedEvents) EventsReset(uint64)                             {}

func benchNode(b *testing.B) *node {
	n := newNode(b)
	n.ListenEvents(discardedEvents{})
	n.ok(command.FeatureLevel{Level: Level})
	return n
}

// benchPublish is the registration of a session's instance in a service. Each has another weight.
func benchPublish(n, client, service int) command.SessionPublish {
	in := spec(fmt.Sprintf("10.0.%d.%d", client/250, client%250), 8080)
	in.Weight = 1 + float64(n)/1e9
	in.Metadata = zone("a")
	return command.SessionPublish{
		Session: session(fmt.Sprintf("1798949617495_10.0.0.9_%d", client)), Sequence: uint64(n + 1),
		Service: key(fmt.Sprint("service-", service)), Specs: []registry.Spec{in},
	}
}

func (n *node) entriesOf(from, to int, nth func(int) command.SessionPublish) (logs []*raft.Log) {
	for from < to {
		var commands []command.Command
		for ; from < to && len(commands) < perEntry; from++ {
			commands = append(commands, nth(from))
		}
		logs = append(logs, n.entry(commands...))
	}
	return logs
}

func timeEntries(b *testing.B, n *node, logs []*raft.Log) {
	b.ReportAllocs()
	b.ResetTimer()
	for _, l := range logs {
		if err := n.Apply(l).([]command.Result)[0].Err; err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkSessionPublish is the cost of a new instance over gRPC, in services of eight.
func BenchmarkSessionPublish(b *testing.B) {
	for _, services := range []int{20, 1000} {
		b.Run(fmt.Sprint("services=", services), func(b *testing.B) {
			n := benchNode(b)
			timeEntries(b, n, n.entriesOf(0, b.N, func(i int) command.SessionPublish {
				client := i%benchSessions + i/(services*benchSessions)*benchSessions
				return benchPublish(i, client, i/8)
			}))
		})
	}
}

// BenchmarkLending is the cost of a changed instance in a namespace with the most borrowers.
func BenchmarkLending(b *testing.B) {
	const services = 100
	n := benchNode(b)
	for i := range fallback.MaxBorrowers {
		n.ok(fallbackOf(fmt.Sprint("borrower-", i), registry.DefaultNamespace))
	}
	nth := func(i int) command.SessionPublish { return benchPublish(i, i/services%benchSessions, i%services) }
	n.ApplyBatch(n.entriesOf(0, services*benchSessions, nth))
	timeEntries(b, n, n.entriesOf(services*benchSessions, services*benchSessions+b.N, nth))
}

// BenchmarkStandingDrain sets and ends a rule over 100,000 instances in 10,000 services.
func BenchmarkStandingDrain(b *testing.B) {
	n := benchNode(b)
	n.ApplyBatch(n.entriesOf(0, 100_000, func(i int) command.SessionPublish { return benchPublish(i, i%1000, i/10) }))
	drain := drainOf("metadata.zone=a")
	var logs []*raft.Log
	for range b.N {
		logs = append(logs, n.entry(drain), n.entry(endOf(drain)))
	}
	timeEntries(b, n, logs)
}

func (discardedEvents) EventsReplaced(time.Time, uint64, []notify.ServiceEvent, bool) {}
