package runbook

import (
	"context"
	"os"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/census"
)

const (
	returnsEarly = "the lost site returns before the recovered node starts"
	returnsLater = "the lost site returns after the recovery"
	returnsLast  = "the survivor is restarted too early, and one machine returns after the other was replaced"
)

// recovery follows docs/sites.md for two sites: the one with two nodes is lost.
var recovery = Drill{Name: "recover", Twists: []string{returnsEarly, returnsLater, returnsLast}, run: (*Operator).recovery}

func (o *Operator) recovery(ctx context.Context, twist string) error {
	kept, lost := o.pick()
	err := inTurn(ctx, o.loseSite(kept, lost),
		when(twist == returnsLast, o.start(kept), o.moment(), o.stop(syscall.SIGTERM, kept)),
		o.recoverFrom(kept))
	if err != nil {
		return err
	}
	if twist == returnsEarly {
		return inTurn(ctx, o.start(lost...), o.ready(lost...), o.over(), o.work,
			o.start(kept), o.refuses("old cluster", kept), o.arrive, o.rejoin(kept))
	}
	if err := inTurn(ctx, o.start(kept), o.ready(kept), o.over(), o.work); err != nil {
		return err
	}
	if twist == returnsLast {
		return inTurn(ctx, o.rejoin(lost[0]), o.start(lost[1]), o.refuses("replaced", lost[1]), o.rejoin(lost[1]))
	}
	return inTurn(ctx, o.start(lost...), o.refuses("replaced", lost...), o.arrive,
		// While the recovered node is away, every client tries the old members, which have forgotten nothing.
		o.outage(), o.stop(syscall.SIGTERM, kept), o.stop(syscall.SIGKILL, lost...), o.start(lost...), o.refuses("replaced", lost...),
		o.moment(), o.start(kept), o.ready(kept), o.over(), o.rejoin(lost...))
}

// loseSite ends with step 1 of the runbook. No publish is under way when the site is lost, because a recovery
// is documented to lose what had not reached the survivor.
func (o *Operator) loseSite(kept *cluster.Node, lost []*cluster.Node) step {
	return when(true,
		func(ctx context.Context) error {
			return o.Clients.Quietly(func() error { return inTurn(ctx, o.outage(), o.stop(syscall.SIGKILL, lost...)) })
		},
		o.moment(),
		o.command("backup", "save", "--stale", "--addr", kept.HTTP, "last.rcbak"),
		o.stop(syscall.SIGTERM, kept),
		func(context.Context) error { return os.CopyFS(kept.Dir()+".copy", os.DirFS(kept.Dir())) })
}

// recoverFrom is steps 2 and 3.
func (o *Operator) recoverFrom(kept *cluster.Node) step {
	return when(true, o.command("members", "recover", "--data-dir", kept.Dir(), "--dry-run"),
		o.command("members", "recover", "--data-dir", kept.Dir(), "--yes"))
}

// rejoin is step 5: the nodes start as usual, with empty data directories.
func (o *Operator) rejoin(nodes ...*cluster.Node) step {
	return when(true, o.stop(syscall.SIGTERM, nodes...), wipe(nodes...), o.start(nodes...), o.ready(nodes...))
}

// beyondReach is the recovery in the cases in which the old cluster is documented to go on. The operator keeps
// the clients from it, and the recovered cluster must not suffer.
var beyondReach = Drill{Name: "recover-limits", Twists: []string{string(census.Unreachable), string(census.NewSecret)}, run: (*Operator).beyondReach}

// secondClusterFor is how long the old cluster is left alone once it is ready.
const secondClusterFor = 3 * time.Second

func (o *Operator) beyondReach(ctx context.Context, twist string) error {
	limit, kept, lost := census.Case(twist), o.Cluster.Nodes[2], o.Cluster.Nodes[:2]
	return inTurn(ctx, o.loseSite(kept, lost), o.recoverFrom(kept),
		when(limit == census.NewSecret, o.newSecret(kept)),
		o.start(kept), o.ready(kept), o.over(), o.work,
		do(func() { o.Clients.KeepAway(lost...); o.Census.Declare(limit, lost...) }),
		when(limit == census.Unreachable, do(func() { o.Relay.Isolate(kept) })),
		o.start(lost...), forEach(lost, o.Cluster.Ready), wait(secondClusterFor),
		when(limit == census.Unreachable,
			do(func() { o.Say("the network between the sites is back"); o.Relay.Isolate(nil) }),
			o.refuses("replaced", lost...),
			do(func() { o.Census.Declare(census.None, lost...); o.Clients.LetIn() }), o.moment()),
		o.stop(syscall.SIGTERM, lost...),
		forEach(lost, func(n *cluster.Node) error { n.Secret = kept.Secret; return n.Wipe() }),
		do(func() { o.Census.Declare(census.None, lost...); o.Clients.LetIn() }),
		o.start(lost...), o.ready(lost...))
}
