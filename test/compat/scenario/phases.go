package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	killEvery = 10 * time.Second
	// backupFile holds the state from before the fixtures.
	backupFile = "before.rcbak"
)

// partition cuts a node off from its peers. Its publishers and subscribers must reach the majority.
func partition(ctx context.Context, u *unrest) error {
	u.relay.Isolate(u.entry)
	start := time.Now()
	if err := reaches(ctx, `rollcall_grpc_connections_ended_total{reason="fenced"}`, 1, u.entry); err != nil {
		return err
	}
	u.figures.set("node cut off: until it sends clients away", "all", fmt.Sprintf("%.1f s", time.Since(start).Seconds()))
	if err := u.settle(ctx, u.next(u.entry), u.next(u.next(u.entry))); err != nil {
		return err
	}
	if err := u.each(func(f *fixture) error { return f.change(ctx) }); err != nil {
		return err
	}
	u.relay.Isolate(nil)
	return u.settle(ctx, u.cluster.Nodes...)
}

// dropSessions restores a backup that lacks the sessions, while their connections are healthy.
func dropSessions(ctx context.Context, u *unrest) error {
	const closed = `rollcall_grpc_connections_ended_total{reason="session_closed"}`
	before, err := metric(ctx, closed, u.cluster.Nodes...)
	if err = errors.Join(err, u.command(ctx, "backup", "restore", backupFile, "--yes")); err != nil {
		return err
	}
	if err := reaches(ctx, closed, before+1, u.cluster.Nodes...); err != nil {
		return err
	}
	return u.each(func(f *fixture) error {
		_, err := f.lists(ctx, lateWithin, f.service, f.hosts...)
		return err
	})
}

func restartAll(ctx context.Context, u *unrest) error {
	for _, n := range u.cluster.Nodes {
		if err := u.cluster.Stop(n, syscall.SIGTERM); err != nil {
			return err
		}
		if err := u.revive(ctx, n); err != nil {
			return err
		}
	}
	return u.settle(ctx, u.cluster.Nodes...)
}

// killLeaders also has each kind call while there is no leader, once and without a look
// at the answer: what was asked for must come true later. These clients' own node
// lives on; one whose node dies, too, tells its caller that it failed.
func killLeaders(ctx context.Context, u *unrest) error {
	leader, err := u.cluster.Leader()
	if err != nil {
		return err
	}
	if err := u.each(func(f *fixture) error { return f.placeSpare(ctx, leader) }); err != nil {
		return err
	}
	for i := range u.kills {
		next := time.Now().Add(killEvery)
		if err := u.cluster.Stop(leader, syscall.SIGKILL); err != nil {
			return err
		}
		if i == 0 {
			if err := u.each(func(f *fixture) error { return f.callLeaderless(ctx) }); err != nil {
				return err
			}
		}
		if _, err := u.cluster.Leader(); err != nil {
			return err
		}
		if err := u.revive(ctx, leader); err != nil {
			return err
		}
		if err := pause(ctx, time.Until(next)); err != nil {
			return err
		}
		if leader, err = u.cluster.Leader(); err != nil {
			return err
		}
	}
	return u.settle(ctx, u.cluster.Nodes...)
}

// placeSpare opens the client for callLeaderless at a node that is not the leader.
func (f *fixture) placeSpare(ctx context.Context, leader *cluster.Node) (err error) {
	if f.spare, err = f.open(ctx, f.next(leader)); err != nil {
		return err
	}
	_, err = f.spare.Register(ctx, group, f.lateService("deregistered"), instance(1))
	return err
}

// callLeaderless asks for a registration and a deregistration; their answers are not
// looked at.
func (f *fixture) callLeaderless(ctx context.Context) error {
	var wg sync.WaitGroup
	wg.Go(func() { _ = f.spare.Once(ctx, "register", group, f.lateService("registered"), instance(1)) })
	wg.Go(func() { _ = f.spare.Once(ctx, "deregister", group, f.lateService("deregistered"), instance(1)) })
	wg.Wait()
	_, errRegistered := f.lists(ctx, lateWithin, f.lateService("registered"), instance(1))
	_, errDeregistered := f.lists(ctx, lateWithin, f.lateService("deregistered"))
	return errors.Join(errRegistered, errDeregistered,
		f.spare.Deregister(ctx, group, f.lateService("registered"), instance(1)), f.spare.Close(ctx))
}

func (f *fixture) lateService(what string) string { return f.name("late-" + what) }

// killEntry kills a follower, and with it a program of each kind that knew only this
// node; what that had registered must be gone after the TTL, not the rest.
func killEntry(ctx context.Context, u *unrest) error {
	entry := u.entry
	victims, err := u.startVictims(ctx, entry)
	defer victims.kill()
	if err != nil {
		return err
	}
	if err := u.cluster.Stop(entry, syscall.SIGKILL); err != nil {
		return err
	}
	victims.kill()
	err = u.each(func(f *fixture) error {
		took, err := f.lists(ctx, lateWithin, f.name("orphan"))
		if err != nil {
			return err
		}
		f.figures.set("node and client killed: until the other nodes list nothing", f.kind, fmt.Sprintf("%.1f s", took.Seconds()))
		return nil
	})
	if err != nil {
		return err
	}
	return u.revive(ctx, entry)
}

// revive starts a node and leaves it some time among the others.
func (u *unrest) revive(ctx context.Context, n *cluster.Node) error {
	if err := u.cluster.Start(n); err != nil {
		return err
	}
	if err := u.cluster.Ready(n); err != nil {
		return err
	}
	return pause(ctx, holdFor)
}

// victims are programs that are killed together.
type victims []*agent.Agent

func (v victims) kill() {
	for _, a := range v {
		if a != nil {
			a.Kill()
		}
	}
}

// startVictims starts a program of each kind that knows one node and registers there.
func (u *unrest) startVictims(ctx context.Context, at *cluster.Node) (victims, error) {
	var mu sync.Mutex
	var all victims
	err := u.each(func(f *fixture) error {
		v, err := f.start(ctx, "second-victim")
		if err != nil {
			return err
		}
		mu.Lock()
		all = append(all, v)
		mu.Unlock()
		c, err := f.openIn(ctx, v, "", at)
		if err != nil {
			return err
		}
		if _, err = c.Register(ctx, group, f.name("orphan"), instance(1)); err == nil {
			_, err = f.lists(ctx, seenWithin, f.name("orphan"), instance(1))
		}
		return err
	})
	return all, err
}
