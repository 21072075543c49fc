package runbook

import (
	"context"
	"fmt"
	"syscall"
	"time"
)

// arriveWithin is how long after the survivor's start a new client must have its lists and configurations.
const arriveWithin = 20 * time.Second

const (
	killedWith  = "the survivor is killed with the others"
	killedSoon  = "the survivor is killed within a second of the others"
	killedLater = "the survivor is killed after it has served without a majority"
)

// survivor is "Without a majority" in docs/operations.md, with a restart of the only node that is left.
var survivor = Drill{Name: "survivor", Twists: []string{killedWith, killedSoon, killedLater}, run: (*Operator).survivor}

func (o *Operator) survivor(ctx context.Context, twist string) error {
	kept, lost := o.pick()
	var killed time.Time
	return inTurn(ctx, o.work, wait(staleLimit+o.instant()), o.outage(),
		when(twist != killedWith, o.stop(syscall.SIGKILL, lost...), wait(o.instant())),
		when(twist == killedLater, o.moment(), o.moment()),
		do(func() { killed = time.Now() }), o.stop(syscall.SIGKILL, o.Cluster.Nodes...), o.start(kept),
		o.expect(func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, arriveWithin)
			defer cancel()
			start := time.Now()
			if err := o.Clients.Arrive(ctx, killed.Add(-staleLimit)); err != nil {
				return fmt.Errorf("a new client is not served within %s: %w", arriveWithin, err)
			}
			o.Say("a new client has its lists and configurations after %.1f s", time.Since(start).Seconds())
			return nil
		}),
		o.expect(func(context.Context) error {
			if ready, _ := kept.Readiness(); ready {
				return fmt.Errorf("%s is ready after a restart without a majority", kept.ID)
			}
			return nil
		}),
		o.expect(o.command("backup", "save", "--stale", "--addr", kept.HTTP, "last.rcbak")),
		o.moment(), o.start(lost...), o.ready(o.Cluster.Nodes...), o.over())
}
