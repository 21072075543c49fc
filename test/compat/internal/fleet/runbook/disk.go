package runbook

import (
	"context"
	"fmt"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// Free space in bytes. Writes are refused below 512 MiB.
const (
	roomy   = 1 << 30
	low     = 449 << 20
	veryLow = 100 << 20
)

const (
	followersRestart = "the followers are restarted"
	followerCrashes  = "a follower crashes"
	leaderCrashes    = "space is very low, and the leader crashes"
)

// These two follow "A disk is full" in docs/runbooks.md. The space is freed only after a lost session would have expired.
var (
	diskTwists     = []string{followersRestart, followerCrashes, leaderCrashes}
	diskOfLeader   = Drill{Name: "disk-leader", Twists: diskTwists, prepare: mountDisks, run: (*Operator).diskOfLeader}
	diskEverywhere = Drill{Name: "disk-all", Twists: diskTwists, prepare: mountDisks, run: (*Operator).diskEverywhere}
)

func mountDisks(c *cluster.Cluster, _, _ string) error {
	for _, n := range c.Nodes {
		if err := n.MountDisk(roomy); err != nil {
			return err
		}
	}
	return nil
}

func (o *Operator) diskOfLeader(ctx context.Context, twist string) error {
	leader, err := o.Cluster.Leader()
	if err != nil {
		return err
	}
	return inTurn(ctx, o.runLow(twist, leader, leader), o.expect(o.writesGoOn), o.outlast, o.leaveFree(roomy, leader))
}

func (o *Operator) diskEverywhere(ctx context.Context, twist string) error {
	leader, err := o.Cluster.Leader()
	if err != nil {
		return err
	}
	all := o.Cluster.Nodes
	return inTurn(ctx, o.runLow(twist, leader, all...), o.command("backup", "save", backupFile), o.outlast, o.leaveFree(roomy, all...))
}

// runLow takes the space from some nodes, and makes clients reconnect.
func (o *Operator) runLow(twist string, leader *cluster.Node, nodes ...*cluster.Node) step {
	followers, free := o.except(leader), uint64(low)
	if twist == leaderCrashes {
		free = veryLow
	}
	return when(true, o.leaveFree(free, nodes...), o.moment(),
		when(twist == followersRestart, o.restart(syscall.SIGTERM, followers...)),
		when(twist == followerCrashes, o.restart(syscall.SIGKILL, followers[o.random.IntN(len(followers))])),
		when(twist == leaderCrashes, o.restart(syscall.SIGKILL, leader)))
}

// leaveFree returns when the nodes have noticed.
func (o *Operator) leaveFree(free uint64, nodes ...*cluster.Node) step {
	return when(true, do(func() { o.Say("%s: %d MiB free", names(nodes), free>>20) }),
		forEach(nodes, func(n *cluster.Node) error { return n.LeaveFree(free) }),
		forEach(nodes, func(n *cluster.Node) error {
			return cluster.Poll(reactWithin, n.ID+" has not noticed its free space", func() bool {
				s, err := n.Status()
				return err == nil && (s.FreeDiskBytes > low) == (free > low)
			})
		}))
}

func (o *Operator) writesGoOn(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, reactWithin)
	defer cancel()
	if err := o.Clients.Publish(ctx); err != nil {
		return fmt.Errorf("no write is taken although two nodes have room: %w", err)
	}
	return nil
}

func (o *Operator) outlast(ctx context.Context) error { o.Clients.Outlast(ctx); return nil }
