package runbook

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

func (o *Operator) markDown(n *cluster.Node) {
	if o.down[n] == nil {
		o.down[n] = o.Clients.Down(n)
	}
}

func (o *Operator) markUp(n *cluster.Node) {
	if up := o.down[n]; up != nil {
		up()
		delete(o.down, n)
	}
}

// outage marks the time from its step to that of over, in which the cluster takes no writes.
func (o *Operator) outage() step { return do(func() { o.markDown(nil) }) }
func (o *Operator) over() step   { return do(func() { o.markUp(nil) }) }

// stop signals the nodes at once, and waits until they are gone.
func (o *Operator) stop(sig syscall.Signal, nodes ...*cluster.Node) step {
	return func(context.Context) error {
		o.Say("%s: %s", names(nodes), sig)
		errs := make([]error, len(nodes))
		var stopping sync.WaitGroup
		for i, n := range nodes {
			o.markDown(n)
			stopping.Go(func() { errs[i] = o.Cluster.Stop(n, sig) })
		}
		stopping.Wait()
		return errors.Join(errs...)
	}
}

func (o *Operator) start(nodes ...*cluster.Node) step {
	return forEach(nodes, func(n *cluster.Node) error {
		disk := "its disk"
		if files, _ := os.ReadDir(n.Dir()); len(files) == 0 {
			disk = "an empty disk"
		}
		o.Say("%s starts with %s %s", n.ID, disk, strings.Join(n.Flags, " "))
		return o.Cluster.Start(n)
	})
}

// ready waits until the nodes are, and ends their outages.
func (o *Operator) ready(nodes ...*cluster.Node) step {
	return forEach(nodes, func(n *cluster.Node) error {
		if err := o.Cluster.Ready(n); err != nil {
			_, why := n.Readiness()
			return fmt.Errorf("%w: %s", err, why)
		}
		o.markUp(n)
		return o.Cluster.Command("health", "--addr", n.HTTP)
	})
}

// restart takes one node at a time. With SIGKILL it is a crash, and the supervisor's start.
func (o *Operator) restart(sig syscall.Signal, nodes ...*cluster.Node) step {
	var steps []step
	for _, n := range nodes {
		steps = append(steps, o.stop(sig, n), o.start(n), o.ready(n))
	}
	return when(true, steps...)
}

// refuses expects that the nodes come to refuse clients, with this word in /readyz.
func (o *Operator) refuses(word string, nodes ...*cluster.Node) step {
	return o.expect(forEach(nodes, func(n *cluster.Node) error {
		var text string
		err := cluster.Poll(reactWithin, fmt.Sprintf("%s does not refuse clients with %q", n.ID, word), func() (ready bool) {
			ready, text = n.Readiness()
			return !ready && strings.Contains(text, word) && !n.Serves()
		})
		if err != nil {
			return fmt.Errorf("%w; /readyz: %s", err, strings.TrimSpace(text))
		}
		return nil
	}))
}

func wipe(nodes ...*cluster.Node) step { return forEach(nodes, (*cluster.Node).Wipe) }

func setFlags(flags []string, nodes ...*cluster.Node) step {
	return forEach(nodes, func(n *cluster.Node) error { n.Flags = flags; return nil })
}

func forEach(nodes []*cluster.Node, f func(*cluster.Node) error) step {
	return func(context.Context) error {
		for _, n := range nodes {
			if err := f(n); err != nil {
				return err
			}
		}
		return nil
	}
}

func names(nodes []*cluster.Node) string {
	var ids []string
	for _, n := range nodes {
		ids = append(ids, n.ID)
	}
	return strings.Join(ids, ", ")
}
