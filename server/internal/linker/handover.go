package linker

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/registry/roster"
)

// handOverEvery leaves time for a transfer within the shortest TTL.
const handOverEvery = 10 * time.Second

// handOver passes the leadership on while a mirror is stale for a cause that only this node has, such as a firewall rule or an old token.
func (l *Linker) handOver(ctx context.Context) {
	for clock.Sleep(ctx, handOverEvery) {
		if id := l.betterLeader(ctx); id != "" {
			l.opts.Log.Warn("a mirror is stale and another member can read its source, so that member takes the lead", "member", id)
			if _, err := l.opts.Members.Change(ctx, roster.Change{Action: roster.Transfer, ID: id}); err != nil && ctx.Err() == nil {
				l.opts.Log.Warn("the leadership stays here", "err", err)
			}
		}
	}
}

// betterLeader is a voter that can read all the sources that this node can, and that of a stale mirror too. So the leadership never moves back.
func (l *Linker) betterLeader(ctx context.Context) string {
	if len(l.opts.Records.Mirrors().Stale()) == 0 {
		return ""
	}
	others := l.checkOthers(ctx)
	if len(others) == 0 {
		return ""
	}
	own := l.own(ctx, question{true}) // last, or the end of a partition could look like a difference
	for _, member := range l.opts.Node.Members() {
		gains, loses := false, false
		for _, m := range l.opts.Records.Mirrors() {
			here, there := own.reads(m), others[member.ID].reads(m)
			gains, loses = gains || m.Stale && there && !here, loses || here && !there
		}
		if member.Voter && gains && !loses {
			return member.ID
		}
	}
	return ""
}

func (r memberLinks) reads(m mirror.Mirror) bool {
	want, _ := r.Mirrors.Get(m.Namespace)
	return sameSource(m, want) && !slices.ContainsFunc(r.Findings, func(f apiv1.LinkFinding) bool { return f.Link == m.Link && !f.OthersRespond })
}
