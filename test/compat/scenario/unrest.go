package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// lateWithin bounds what waits for a timer, such as Python's redo every 30 s.
const lateWithin = 150 * time.Second

// phase is something done to the nodes while every kind of client has its fixture.
type phase struct {
	name string
	do   func(context.Context, *unrest) error
	// removes tells that the phase takes the instances away on purpose.
	removes bool
}

// In moves clients change their node before any session expires; in expiries the TTL is waited out.
// The first of each needs the clients where they were placed.
var (
	moves = []phase{
		{name: "no instance is missing when a node is cut off, and its clients move", do: partition},
		{name: "no instance is missing while all nodes are restarted", do: restartAll},
		{name: "no instance is missing while leaders are killed, and calls without one come true", do: killLeaders},
		{name: "clients whose sessions the cluster dropped register again", do: dropSessions, removes: true},
	}
	expiries = []phase{
		{name: "no instance is missing when its node is killed, nor left over", do: killEntry},
	}
)

// unrest is the state of the scenarios that stop nodes.
type unrest struct {
	*world
	t        *table
	fixtures []*fixture
	entry    *cluster.Node // a follower at the start; all subscribers begin there
}

// each does the same for all kinds at once and joins their errors.
func (u *unrest) each(do func(*fixture) error) error {
	errs := make([]error, len(u.fixtures))
	var wg sync.WaitGroup
	for i, f := range u.fixtures {
		wg.Go(func() {
			if err := do(f); err != nil {
				errs[i] = fmt.Errorf("%s: %w", f.kind, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// runUnrest runs the phases one after the other, with new agents of all kinds.
func runUnrest(ctx context.Context, t *table, w *world, phases []phase, crowd int) error {
	phases = slices.DeleteFunc(slices.Clone(phases), func(p phase) bool { return !w.wanted(p.name) })
	if len(phases) == 0 {
		return nil
	}
	kits, err := startKits(ctx, w)
	defer closeKits(kits)
	if err != nil {
		return err
	}
	u := &unrest{world: w, t: t}
	if err := u.setUp(ctx, kits, crowd); err != nil {
		return fmt.Errorf("set up the clients: %w", err)
	}
	for _, p := range phases {
		if err := u.run(ctx, p); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
	}
	return u.each(func(f *fixture) error {
		t.judge(ctx, f.kind, "afterwards changes reach everybody", f.change)
		t.judge(ctx, f.kind, "closed clients leave nothing behind", f.leave)
		return nil
	})
}

func (u *unrest) setUp(ctx context.Context, kits []*kit, crowd int) error {
	ctx, cancel := context.WithTimeout(ctx, scenarioTimeout)
	defer cancel()
	leader, err := u.cluster.Leader()
	if err = errors.Join(err, u.command(ctx, "backup", "save", backupFile)); err != nil {
		return err
	}
	u.entry = u.next(leader)
	for _, k := range kits {
		u.fixtures = append(u.fixtures, &fixture{kit: k, service: k.name("unrest")})
	}
	if err := u.each(func(f *fixture) error { return f.setUp(ctx, u.entry) }); err != nil {
		return err
	}
	return u.each(func(f *fixture) error {
		if f.kind != measuredKind {
			return nil
		}
		return f.addCrowd(ctx, crowd)
	})
}

// command repeats a command line until it succeeds, since an election may come at any time.
func (u *unrest) command(ctx context.Context, args ...string) error {
	return eventually(ctx, lateWithin, func() error { return u.cluster.Command(args...) })
}

// settle waits until every publisher has a live connection to one of the nodes and no other session
// is left. From then on no instance depends on a TTL.
func (u *unrest) settle(ctx context.Context, nodes ...*cluster.Node) error {
	want := 0
	for _, f := range u.fixtures {
		want += len(f.hosts)
	}
	return eventually(ctx, lateWithin, func() error {
		live, errLive := metric(ctx, "rollcall_grpc_sessions ", nodes...)
		if errLive != nil || live != want {
			return errors.Join(errLive, fmt.Errorf("%d connections publish, want %d", live, want))
		}
		stored, err := metric(ctx, "rollcall_session_sessions ", nodes...)
		if err == nil && stored != want*len(nodes) {
			err = fmt.Errorf("%d nodes hold %d sessions, want %d each", len(nodes), stored, want)
		}
		return err
	})
}

// run does a phase while everything is watched, and judges each kind.
func (u *unrest) run(ctx context.Context, p phase) error {
	ctx, stop := context.WithTimeout(ctx, scenarioTimeout+time.Duration(u.kills)*killEvery)
	var wg sync.WaitGroup
	for _, f := range u.fixtures {
		f.begin()
		wg.Go(func() { f.watch(ctx) })
	}
	start := time.Now()
	err := p.do(ctx, u)
	stop()
	wg.Wait()
	for _, f := range u.fixtures {
		if gaps := f.whole(); gaps != nil && !p.removes {
			u.t.fail(f.kind, p.name, gaps)
		} else if err == nil {
			u.t.ok(f.kind, fmt.Sprintf("%s: %d publishers", p.name, len(f.hosts)), time.Since(start))
		}
	}
	return err
}

func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
