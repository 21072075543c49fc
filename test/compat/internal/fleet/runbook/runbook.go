// Package runbook carries out the runbooks of docs/ on real nodes, by the documented commands, while lost
// machines return and supervisors restart nodes. What the clients hold meanwhile is for the caller to judge.
package runbook

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// Clients are the applications that run during a drill. One goroutine calls these methods, and they block.
type Clients interface {
	// Down notes that a node cannot serve them until up is called. With nil it is the cluster as a whole.
	Down(n *cluster.Node) (up func())
	// KeepAway refuses their connections to these nodes until LetIn.
	KeepAway(nodes ...*cluster.Node)
	// KeepConsumersAway does so at all nodes, but not to providers and listeners.
	KeepConsumersAway()
	LetIn()

	// Deploy replaces the providers of a service by others on new addresses. The first call also adds a service.
	Deploy(ctx context.Context) error
	// StartDubbo starts the Dubbo provider and its consumer. Only a drill with LateDubbo calls it.
	StartDubbo(ctx context.Context) error
	// Arrive starts a consumer and a listener at each of these nodes, or without nodes a pair that chooses by itself.
	// They must get at least what was acknowledged at asOf.
	Arrive(ctx context.Context, asOf time.Time, nodes ...*cluster.Node) error
	// Outlast waits until the sessions that were lost in the last outage have expired.
	Outlast(ctx context.Context)

	// Publish returns when a new version of the configuration was acknowledged. Others follow every second anyway.
	Publish(ctx context.Context) error
	// Quietly runs do while nothing is published.
	Quietly(do func() error) error
	// Saving is Quietly for a backup, and Restoring for putting the last one back.
	Saving(ctx context.Context, do func() error) error
	Restoring(do func() error) error
	// AwaitRestored waits until every listener holds the backup's version.
	AwaitRestored() error
}

// Drill is a runbook with what may go wrong during it.
type Drill struct {
	Name string
	// Twists are the things that can happen. A seed picks one, so that three consecutive seeds have them all.
	Twists []string
	// NeedsPrevious is set if the drill also runs a binary of the baseline.
	NeedsPrevious bool
	// LateDubbo is set if the drill starts the Dubbo pair itself.
	LateDubbo bool

	prepare func(c *cluster.Cluster, twist, previous string) error
	run     func(o *Operator, ctx context.Context, twist string) error
}

// All are the drills, the longest first.
var All = []Drill{upgrade, allLost, recovery, beyondReach, survivor, diskEverywhere, diskOfLeader, restore, replace}

// Twist is what happens with that seed.
func (d Drill) Twist(seed uint64) string { return d.Twists[seed%uint64(len(d.Twists))] }

// Prepare sets up the machines before their first start. Only a drill with NeedsPrevious uses the binary previous.
func (d Drill) Prepare(c *cluster.Cluster, seed uint64, previous string) error {
	if d.prepare == nil {
		return nil
	}
	return d.prepare(c, d.Twist(seed), previous)
}
