// Package plan turns a seed into a schedule of faults and calls. It is pure: one seed, one plan.
package plan

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// Nodes is the size of the cluster. A plan numbers the nodes from the first leader.
const Nodes = 3

// SDK is a kind of client.
type SDK struct {
	Name       string
	Heartbeats bool // it speaks HTTP
}

// Role is what happens to a provider.
type Role string

// A Steady provider meets only the faults of nodes and pauses. The connections of a Flaky one are cut.
// A Leaver deregisters and shuts down just after its node is lost. The host of a Doomed one dies at the end.
const (
	Steady Role = "steady"
	Flaky  Role = "flaky"
	Leaver Role = "leaver"
	Doomed Role = "doomed"
)

// Provider is one SDK client that registers instances.
type Provider struct {
	Name string
	SDK  SDK
	Role Role
	Node int // where it connects first
}

// Instance is an address that one provider registers in one service.
type Instance struct {
	Service, IP string
	Provider    int
}

// Step is a call. The steps of one instance are made in order, each no sooner than At into its episode.
type Step struct {
	At       time.Duration
	Instance int
	judge.Change
}

// Fault is what an episode does to nodes or clients.
type Fault string

// The faults. Each ends after the episode's Hold.
const (
	Stop         Fault = "stop a node"
	Kill         Fault = "kill a node"
	Pause        Fault = "pause a node"
	Partition    Fault = "partition a node"
	PauseAll     Fault = "pause all nodes"
	KillAll      Fault = "kill all nodes"
	RestartAll   Fault = "restart all nodes in turn"
	PauseClients Fault = "pause the clients"
	CutClients   Fault = "cut the consumers and the flaky providers"
)

// HasTarget reports whether the fault hits the one node that its episode names.
func (f Fault) HasTarget() bool { return f == Stop || f == Kill || f == Pause || f == Partition }

// Targets that are resolved when the episode starts.
const (
	Leader  = -1
	Busiest = -2 // the node with the most client connections
)

// Episode is one fault and the calls that are made during and after it.
type Episode struct {
	Fault Fault
	Node  int           // a number, Leader or Busiest
	Hold  time.Duration // how long the fault lasts
	Steps []Step
}

// Rest is the time from the end of a fault to the next episode.
const Rest = 6 * time.Second

// Plan is one run.
type Plan struct {
	Services  []string
	Providers []Provider
	Instances []Instance
	// Setup runs before the first episode. After the last, the doomed providers run LastSetup, then Deaths.
	Setup, LastSetup, Deaths []Step
	Episodes                 []Episode
}

// StepsOf counts the steps of an instance.
func (p Plan) StepsOf(instance int) (n int) {
	steps := slices.Concat(p.Setup, p.LastSetup, p.Deaths)
	for _, e := range p.Episodes {
		steps = append(steps, e.Steps...)
	}
	for _, s := range steps {
		if s.Instance == instance {
			n++
		}
	}
	return n
}
