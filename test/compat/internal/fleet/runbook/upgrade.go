package runbook

import (
	"context"
	"fmt"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	crashOnTrial = "a node crashes during the first upgrade"
	crashOnBack  = "a node crashes on the way back"
	crashOnStay  = "a node crashes during the final upgrade"
)

// The feature levels that change the steps of an upgrade.
const (
	ownershipLevel = 5 // a deregistration also ends what its client left on a restarted node
	configsLevel   = 8
)

// upgrade follows docs/guide/production.md: to the new binary with the way back open, back, and to the new one for good.
var upgrade = Drill{Name: "upgrade", Release: "baseline", LateDubbo: true, LateConfigs: true,
	Twists: [3]string{crashOnTrial, crashOnBack, crashOnStay}, run: (*Operator).upgrade,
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
	// Dubbo's mapping is a configuration, so Dubbo cannot start earlier than the listeners.
	hadConfigs, startConfigs := status.FeatureLevel >= configsLevel, when(true, o.Clients.StartConfigs, o.Clients.StartDubbo)
	work := o.work
	if !hadConfigs {
		work = o.deploy
	}
	settle := when(status.FeatureLevel < ownershipLevel, o.outlastSessions)
	// 0.2.0 sends no list to a client that subscribes again, so the deployment must have reached it before.
	pause := when(status.FeatureLevel < ownershipLevel, wait(5*time.Second))
	return inTurn(ctx, when(hadConfigs, startConfigs), o.command("backup", "save", backupFile),
		forEach(all, func(n *cluster.Node) error { return o.Cluster.Command(append(o.Cluster.ServeArgs(n), "--check")...) }),
		o.roll("the new binary", o.Binary, twist == crashOnTrial, "--max-feature-level", fmt.Sprint(status.FeatureLevel)), settle, work, pause,
		o.roll("the old binary", previous, twist == crashOnBack), settle, work, pause,
		o.roll("the new binary", o.Binary, twist == crashOnStay),
		when(!hadConfigs, forEach(all, awaitConfigsLevel), startConfigs),
		o.expect(o.command("clients", "rebalance")))
}

// outlastSessions is the pause between restarts and deployments that "Upgrading from 0.2.0" asks for.
func (o *Operator) outlastSessions(ctx context.Context) error {
	o.Say("deployments wait for the session TTL")
	o.Clients.Outlast(ctx)
	return nil
}

// deploy is the day's business in a cluster without configurations.
func (o *Operator) deploy(ctx context.Context) error {
	o.Say("providers are replaced")
	return o.Clients.Deploy(ctx)
}

func awaitConfigsLevel(n *cluster.Node) error {
	return cluster.Poll(reactWithin, fmt.Sprintf("%s stays below feature level %d", n.ID, configsLevel), func() bool {
		status, err := n.Status()
		return err == nil && status.FeatureLevel >= configsLevel
	})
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
