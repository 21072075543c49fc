package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

// poller is a consumer that asks any node and accepts an older list. A partitioned node keeps serving
// the lists that it has, by design, so a partition also separates it from these consumers.
type poller interface {
	Block(node int)
	Unblock()
}

// injector carries out the faults of a plan.
type injector struct {
	world   *world
	log     *faultLog
	cuts    []*gate.Gate // of the consumers and the flaky providers
	pollers []poller
}

// target resolves the node of an episode.
func (j *injector) target(e plan.Episode) (int, error) {
	switch e.Node {
	case plan.Leader:
		n, err := j.world.cluster.Leader()
		return slices.Index(j.world.nodes, n), err
	case plan.Busiest:
		return j.world.busiest(), nil
	}
	return e.Node, nil
}

// inject returns after the fault and the rest that follows it.
func (j *injector) inject(ctx context.Context, e plan.Episode, node int) error {
	err := j.fault(ctx, e, node)
	sleep(ctx, plan.Rest)
	for _, p := range j.pollers {
		p.Unblock()
	}
	return errors.Join(err, ctx.Err())
}

func (j *injector) fault(ctx context.Context, e plan.Episode, node int) error {
	switch e.Fault {
	case plan.Stop:
		return j.restart(ctx, node, syscall.SIGTERM, e.Hold)
	case plan.Kill:
		return j.restart(ctx, node, syscall.SIGKILL, e.Hold)
	case plan.KillAll:
		return j.restart(ctx, gate.Any, syscall.SIGKILL, e.Hold)
	case plan.RestartAll:
		return j.restartInTurn(ctx, e.Hold)
	case plan.Pause:
		return j.pause(ctx, node, e.Hold)
	case plan.PauseAll:
		return j.pause(ctx, gate.Any, e.Hold)
	case plan.Partition:
		return j.partition(ctx, node, e.Hold)
	case plan.PauseClients:
		return j.pauseClients(ctx, e.Hold)
	case plan.CutClients:
		return j.cutClients(ctx, e.Hold)
	}
	return fmt.Errorf("unknown fault %q", e.Fault)
}

// onNodes runs do for one node or, with gate.Any, for all at once.
func (j *injector) onNodes(node int, do func(*cluster.Node) error) error {
	if node != gate.Any {
		return do(j.world.nodes[node])
	}
	return each(j.world.nodes, func(_ int, n *cluster.Node) error { return do(n) })
}

func (j *injector) restart(ctx context.Context, node int, sig syscall.Signal, down time.Duration) error {
	c := j.world.cluster
	return j.log.during(faultEntry{Effect: nodeDown, Node: node}, func() error {
		return j.onNodes(node, func(n *cluster.Node) error {
			if err := c.Stop(n, sig); err != nil {
				return err
			}
			sleep(ctx, down)
			if err := c.Start(n); err != nil {
				return err
			}
			return c.Ready(n)
		})
	})
}

func (j *injector) restartInTurn(ctx context.Context, between time.Duration) error {
	for node := range j.world.nodes {
		if err := j.restart(ctx, node, syscall.SIGTERM, 0); err != nil {
			return err
		}
		sleep(ctx, between)
	}
	return nil
}

func (j *injector) pause(ctx context.Context, node int, hold time.Duration) error {
	c := j.world.cluster
	return j.log.during(faultEntry{Effect: nodeStuck, Node: node}, func() error {
		return j.onNodes(node, func(n *cluster.Node) error {
			err := c.Signal(n, syscall.SIGSTOP)
			sleep(ctx, hold)
			return errors.Join(err, c.Signal(n, syscall.SIGCONT))
		})
	})
}

func (j *injector) partition(ctx context.Context, node int, hold time.Duration) error {
	return j.log.during(faultEntry{Effect: nodeStuck, Node: node}, func() error {
		for _, p := range j.pollers {
			p.Block(node)
		}
		j.world.relay.Isolate(j.world.nodes[node])
		sleep(ctx, hold)
		j.world.relay.Isolate(nil)
		return nil
	})
}

func (j *injector) pauseClients(ctx context.Context, hold time.Duration) error {
	return each(slices.Collect(maps.Values(j.world.processes)), func(_ int, p *process) error {
		return j.log.during(faultEntry{Effect: clientPaused, SDK: p.name}, func() error {
			err := p.agent.Signal(syscall.SIGSTOP)
			sleep(ctx, min(hold, p.pauseLimit))
			return errors.Join(err, p.agent.Signal(syscall.SIGCONT))
		})
	})
}

func (j *injector) cutClients(ctx context.Context, hold time.Duration) error {
	return j.log.during(faultEntry{Effect: clientsCut}, func() error {
		return each(j.cuts, func(_ int, g *gate.Gate) error {
			g.Block(gate.Any)
			sleep(ctx, hold)
			g.Unblock()
			return nil
		})
	})
}
