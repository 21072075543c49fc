package runbook

import (
	"context"
	"errors"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/census"
)

const (
	// reactWithin is how long a node may take to do what a runbook says that it does.
	reactWithin = 15 * time.Second
	// staleLimit is how old the lists and configurations of a new client may be.
	staleLimit = 2 * time.Second
)

// Operator carries out one drill. Set all exported fields before Run.
type Operator struct {
	Cluster *cluster.Cluster
	Relay   *cluster.Relay
	Census  *census.Census
	Clients Clients
	Binary  string                           // the one under test
	Say     func(format string, args ...any) // prints a step
	// Fail notes that a node did not do what its runbook says. The drill goes on, to show what that costs the clients.
	Fail func(error)

	random *rand.Rand
	down   map[*cluster.Node]func() // ends the outage; the key nil is the whole cluster
}

// Run carries out a drill and lets new clients arrive. An error means that it could not be finished.
func (o *Operator) Run(ctx context.Context, d Drill, seed uint64) error {
	o.random, o.down = rand.New(rand.NewPCG(seed, 0)), map[*cluster.Node]func(){}
	for _, n := range o.Cluster.Nodes {
		o.Census.Watch(ctx, n)
	}
	if err := d.run(o, ctx, d.Twist(seed)); err != nil {
		return err
	}
	return inTurn(ctx, o.work, o.arrive)
}

// expect is a step whose failure fails the drill, but does not end it.
func (o *Operator) expect(s step) step {
	return func(ctx context.Context) error {
		if err := s(ctx); err != nil {
			o.Fail(err)
		}
		return nil
	}
}

// work is the day's business: a change of the configuration and a deployment.
func (o *Operator) work(ctx context.Context) error {
	o.Say("a configuration changes, and providers are replaced")
	return inTurn(ctx, o.Clients.Publish, o.Clients.Deploy)
}

// arrive starts new clients at every node that a load balancer would send them to.
func (o *Operator) arrive(ctx context.Context) error {
	ready := slices.DeleteFunc(slices.Clone(o.Cluster.Nodes), func(n *cluster.Node) bool { ok, _ := n.Readiness(); return !ok })
	if len(ready) == 0 {
		return errors.New("no node is ready for new clients")
	}
	o.Say("new clients start at %s", names(ready))
	return o.Clients.Arrive(ctx, time.Now().Add(-staleLimit), ready...)
}

// pick chooses a node by the seed, and returns the other two as well.
func (o *Operator) pick() (one *cluster.Node, others []*cluster.Node) {
	one = o.Cluster.Nodes[o.random.IntN(len(o.Cluster.Nodes))]
	return one, o.except(one)
}

func (o *Operator) except(one *cluster.Node) []*cluster.Node {
	return slices.DeleteFunc(slices.Clone(o.Cluster.Nodes), func(n *cluster.Node) bool { return n == one })
}

// moment is between one and three seconds, by the seed.
func (o *Operator) moment() step {
	return wait(time.Second + time.Duration(o.random.Int64N(int64(2*time.Second))))
}

func (o *Operator) command(args ...string) step {
	return func(context.Context) error {
		o.Say("rollcall %s", strings.ReplaceAll(strings.Join(args, " "), o.Cluster.Dir+"/", ""))
		return o.Cluster.Command(args...)
	}
}

// newSecret makes a cluster secret for the next start of these nodes.
func (o *Operator) newSecret(nodes ...*cluster.Node) step {
	file := filepath.Join(o.Cluster.Dir, "new-secret")
	return func(ctx context.Context) error {
		for _, n := range nodes {
			n.Secret = file
		}
		return o.command("secret", "--file", file)(ctx)
	}
}

// instant is less than a second, by the seed.
func (o *Operator) instant() time.Duration { return time.Duration(o.random.Int64N(int64(time.Second))) }
