package linker

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

const (
	// handOverEvery leaves time for a transfer within the shortest TTL.
	handOverEvery = 10 * time.Second
	// handOverPause bounds the elections if the leadership comes back, as from a member that is short of disk space.
	handOverPause = 5 * time.Minute
)

// handOver passes the leadership on while a mirror is stale for a cause that only this node has, such as a firewall rule or an old token.
func (l *Linker) handOver(ctx context.Context) {
	for clock.Sleep(ctx, handOverEvery) {
		if time.Since(l.handedOver) < handOverPause {
			continue
		}
		better := l.betterLeaders(ctx)
		rand.Shuffle(len(better), func(i, j int) { better[i], better[j] = better[j], better[i] })
		for _, id := range better {
			l.opts.Log.Warn("a mirror is stale and another member can read its source, so that member takes the lead", "member", id)
			_, err := l.opts.Members.Change(ctx, roster.Change{Action: roster.Transfer, ID: id})
			if err == nil || ctx.Err() != nil {
				l.handedOver = time.Now()
				return
			}
			l.opts.Log.Warn("the member has not taken the lead", "member", id, "err", err)
		}
	}
}

// betterLeaders are the voters that can read all the sources that this node can, and that of a stale mirror too.
func (l *Linker) betterLeaders(ctx context.Context) (ids []string) {
	if len(l.opts.Records.Mirrors().Stale()) == 0 {
		return nil
	}
	others := l.checkOthers(ctx)
	if len(others) == 0 {
		return nil
	}
	own := l.own(ctx, question{true}) // last, or the end of a partition could look like a difference
	for _, member := range l.opts.Node.Members() {
		gains, loses := false, false
		for _, m := range l.opts.Records.Mirrors() {
			here, there := own.reads(m), others[member.ID].reads(m)
			gains, loses = gains || m.Stale && there && !here, loses || here && !there
		}
		if member.Voter && gains && !loses {
			ids = append(ids, member.ID)
		}
	}
	return ids
}

func (r memberLinks) reads(m mirror.Mirror) bool {
	want, _ := r.Mirrors.Get(m.Namespace)
	return sameSource(m, want) && !slices.ContainsFunc(r.Findings, func(f apiv1.LinkFinding) bool { return f.Link == m.Link && !f.OthersRespond })
}
