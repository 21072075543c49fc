package runbook

import (
	"context"
	"fmt"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	crashOnTrial = "a node crashes during the first upgrade"
	crashOnBack  = "a node crashes on the way back"
	crashOnStay  = "a node crashes during the final upgrade"
)

// upgrade follows docs/guide/production.md: to the new binary with the way back open, back, and to the new one for good.
var upgrade = Drill{Name: "upgrade", NeedsPrevious: true,
	Twists: []string{crashOnTrial, crashOnBack, crashOnStay}, run: (*Operator).upgrade,
	prepare: func(c *cluster.Cluster, _, previous string) error {
		for _, n := range c.Nodes {
			n.Binary = previous
		}
		return nil
	}}

func (o *Operator) upgrade(ctx context.Context, twist string) error {
	all := o.Cluster.Nodes
	previous := all[0].Binary
	status, err := all[0].Status()
	if err != nil {
		return err
	}
	o.Say("the old binary runs at feature level %d", status.FeatureLevel)
	return inTurn(ctx, o.command("backup", "save", backupFile),
		forEach(all, func(n *cluster.Node) error { return o.Cluster.Command(append(o.Cluster.ServeArgs(n), "--check")...) }),
		o.roll("the new binary", o.Binary, twist == crashOnTrial, "--max-feature-level", fmt.Sprint(status.FeatureLevel)), o.work,
		o.roll("the old binary", previous, twist == crashOnBack), o.work,
		o.roll("the new binary", o.Binary, twist == crashOnStay),
		o.expect(o.command("clients", "rebalance")))
}

// roll restarts one node at a time with a binary. The crash comes while the binaries are mixed.
func (o *Operator) roll(what, binary string, crash bool, flags ...string) step {
	steps := []step{do(func() { o.Say("one node at a time gets %s", what) })}
	crashed, _ := o.pick()
	after := o.random.IntN(len(o.Cluster.Nodes) - 1)
	for i, n := range o.Cluster.Nodes {
		steps = append(steps, do(func() { n.Binary, n.Flags = binary, flags }), o.restart(syscall.SIGTERM, n),
			when(crash && i == after, o.restart(syscall.SIGKILL, crashed)))
	}
	return when(true, steps...)
}
