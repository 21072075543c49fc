package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// redo is a scenario in which the SDKs must repeat calls by themselves. It disturbs the cluster, so it
// has all kinds of clients at once.
type redo struct {
	name string
	run  func(context.Context, *world, allKinds) error
}

var redos = []redo{
	{"calls made while there is no leader take effect", leaderless},
	{"clients whose sessions the cluster dropped register again", droppedSessions},
}

type allKinds []*kit

// each does the same for all kinds at once and joins their errors.
func (all allKinds) each(do func(int, *kit) error) error {
	errs := make([]error, len(all))
	var wg sync.WaitGroup
	for i, k := range all {
		wg.Go(func() {
			if err := do(i, k); err != nil {
				errs[i] = fmt.Errorf("%s: %w", k.kind, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// runRedos runs the scenarios one after the other, with new agents.
func runRedos(ctx context.Context, t *table, w *world) error {
	wanted := slices.DeleteFunc(slices.Clone(redos), func(r redo) bool { return !w.wanted(r.name) })
	if len(wanted) == 0 {
		return nil
	}
	all, err := startKits(ctx, w)
	defer closeKits(all)
	if err != nil {
		return err
	}
	for _, r := range wanted {
		t.judge(ctx, "all", r.name, func(ctx context.Context) error { return r.run(ctx, w, all) })
	}
	return nil
}

// leaderless registers and deregisters once each, at a follower, just after the leader is killed.
// Whatever the calls return, both must take effect.
func leaderless(ctx context.Context, w *world, all allKinds) error {
	leader, err := w.cluster.Leader()
	if err != nil {
		return err
	}
	clients := make([]*agent.Client, len(all))
	err = all.each(func(i int, k *kit) error {
		c, err := k.open(ctx, w.next(leader))
		if err != nil {
			return err
		}
		clients[i] = c
		_, err = c.Register(ctx, group, k.name("late-deregistered"), instance(1))
		return err
	})
	if err = errors.Join(err, w.cluster.Stop(leader, syscall.SIGKILL)); err == nil {
		err = all.each(func(i int, k *kit) error {
			var wg sync.WaitGroup
			wg.Go(func() { _ = clients[i].Once(ctx, "register", group, k.name("late-registered"), instance(1)) })
			wg.Go(func() { _ = clients[i].Once(ctx, "deregister", group, k.name("late-deregistered"), instance(1)) })
			wg.Wait()
			_, errRegistered := w.lists(ctx, lateWithin, k.name("late-registered"), instance(1))
			_, errDeregistered := w.lists(ctx, lateWithin, k.name("late-deregistered"))
			return errors.Join(errRegistered, errDeregistered)
		})
	}
	err = errors.Join(err, w.cluster.StartAll())
	w.cluster.Settle()
	return err
}

// droppedSessions restores a backup that lacks the clients' instances, while their connections are healthy.
func droppedSessions(ctx context.Context, w *world, all allKinds) error {
	const (
		backup = "before.rcbak"
		closed = `rollcall_grpc_connections_ended_total{reason="session_closed"}`
	)
	if err := w.cluster.Command("backup", "save", backup); err != nil {
		return err
	}
	err := all.each(func(_ int, k *kit) error {
		c, err := k.open(ctx, w.cluster.Nodes...)
		if err == nil {
			_, err = c.Register(ctx, group, k.name("dropped"), instance(1))
		}
		return err
	})
	before, errMetric := metric(ctx, closed, w.cluster.Nodes...)
	if err = errors.Join(err, errMetric); err != nil {
		return err
	}
	if err := w.cluster.Command("backup", "restore", backup, "--yes", "--exact"); err != nil {
		return err
	}
	if err := reaches(ctx, closed, before+len(all), w.cluster.Nodes...); err != nil {
		return err
	}
	return all.each(func(_ int, k *kit) error {
		_, err := w.lists(ctx, lateWithin, k.name("dropped"), instance(1))
		return err
	})
}
