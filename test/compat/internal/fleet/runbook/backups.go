package runbook

import (
	"context"
	"os"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/census"
)

const backupFile = "monday.rcbak"

const (
	crashBefore = "a node crashes just before the restore"
	crashAfter  = "a node crashes just after the restore"
	allAfter    = "all nodes are restarted after the restore"
)

// restore puts a backup into the running cluster, after the providers have changed.
var restore = Drill{Name: "restore", LateDubbo: true, Twists: []string{crashBefore, crashAfter, allAfter}, run: (*Operator).restore}

func (o *Operator) restore(ctx context.Context, twist string) error {
	one, _ := o.pick()
	return inTurn(ctx, o.save, o.work, o.Clients.StartDubbo,
		when(twist == crashBefore, o.restart(syscall.SIGKILL, one)),
		o.restoring(o.command("backup", "restore", backupFile, "--yes"),
			o.expect(o.command("backup", "verify", "--live", backupFile)),
			when(twist == crashAfter, o.restart(syscall.SIGKILL, one)),
			o.expect(func(context.Context) error { return o.Clients.AwaitRestored() })),
		o.arrive,
		when(twist == allAfter, o.restart(syscall.SIGTERM, o.Cluster.Nodes...)))
}

func (o *Operator) save(ctx context.Context) error {
	return o.Clients.Saving(ctx, func() error { return o.command("backup", "save", backupFile)(ctx) })
}

func (o *Operator) restoring(steps ...step) step {
	return func(ctx context.Context) error {
		return o.Clients.Restoring(func() error { return inTurn(ctx, steps...) })
	}
}

const (
	oldMachine = "an old machine returns before the restore"
	usualFlags = "a supervisor restarts one node with its usual flags before the restore"
	unattended = "a supervisor starts the empty nodes with their usual flags, and providers and listeners reach them"
)

// allLost follows "All nodes lost" in docs/guide/recover.md.
var allLost = Drill{Name: "all-lost", Twists: []string{oldMachine, usualFlags, unattended}, run: (*Operator).allLost}

func (o *Operator) allLost(ctx context.Context, twist string) error {
	all := o.Cluster.Nodes
	one, _ := o.pick()
	old, err := o.Cluster.Spare(one.ID) // the new machine has taken its address
	if err != nil {
		return err
	}
	o.Census.Watch(ctx, old)
	o.Census.Declare(census.NewSecret, old)
	err = inTurn(ctx, o.work, o.save, o.Clients.Publish, o.moment(), o.outage(), o.stop(syscall.SIGKILL, all...),
		func(context.Context) error { return os.Rename(one.Dir(), old.Dir()) }, wipe(all...))
	if err != nil {
		return err
	}
	if twist == unattended {
		// Nothing protects consumers here: an empty cluster lists only the providers that have registered again.
		return inTurn(ctx, do(o.Clients.KeepConsumersAway), o.start(all...), o.ready(all...), wait(reactWithin),
			o.restoring(o.command("backup", "restore", backupFile, "--yes", "--allow-foreign"),
				o.expect(o.command("backup", "verify", "--live", backupFile)), do(o.Clients.LetIn), o.over(),
				o.expect(func(context.Context) error { return o.Clients.AwaitRestored() })))
	}
	return inTurn(ctx, do(func() { o.Clients.KeepAway(all...) }),
		o.newSecret(all...), setFlags([]string{"--await-import"}, all...), o.start(all...), o.ready(all...),
		when(twist == oldMachine, o.start(old), o.moment()),
		when(twist == usualFlags, setFlags(nil, one), o.restart(syscall.SIGKILL, one)),
		o.restoring(o.command("backup", "restore", backupFile, "--yes"),
			o.expect(o.command("backup", "verify", "--live", backupFile)),
			setFlags(nil, all...), do(o.Clients.LetIn), o.over(),
			o.expect(func(context.Context) error { return o.Clients.AwaitRestored() })))
}
