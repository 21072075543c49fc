package runbook

import (
	"context"
	"syscall"
)

const (
	diskLost         = "the disk is lost, and the node crashes while it catches up"
	returnsRemoved   = "the lost machine returns after its removal"
	returnsSucceeded = "the lost machine returns after its successor has joined"
)

// replace follows "Replace a lost node" in docs/guide/recover.md.
var replace = Drill{Name: "replace", Twists: []string{diskLost, returnsRemoved, returnsSucceeded}, run: (*Operator).replace}

func (o *Operator) replace(ctx context.Context, twist string) error {
	lost, others := o.pick()
	if err := inTurn(ctx, o.stop(syscall.SIGKILL, lost), o.moment(), o.work); err != nil {
		return err
	}
	if twist == diskLost {
		return inTurn(ctx, wipe(lost), o.start(lost), wait(o.instant()), o.restart(syscall.SIGKILL, lost), o.command("members"))
	}
	successor, err := o.Cluster.Spare("n4")
	if err != nil {
		return err
	}
	o.Census.Watch(ctx, successor)
	returns := when(true, o.start(lost), o.refuses("removed", lost))
	return inTurn(ctx, o.command("members", "remove", lost.ID, "--yes"),
		when(twist == returnsRemoved, returns),
		o.start(successor), o.ready(successor), o.command("members"),
		when(twist == returnsSucceeded, returns),
		// Its clients now try the machine that has returned.
		o.restart(syscall.SIGTERM, others[0]))
}
