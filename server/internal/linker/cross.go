package linker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/registry"
)

// crossMargin is what the other cluster may take beyond a wait's timeout: its mirror's delay, and a look at a silent member.
const crossMargin = 3500 * time.Millisecond

// maxCrossings bounds the calls of a node, which outlast the local parts of their waits.
const maxCrossings = 512

// LentTo names the links whose clusters may hold the instances of a namespace. The node must have caught up.
func (l *Linker) LentTo(namespace string) (names []string) {
	for _, loan := range l.opts.Records.Loans() {
		if loan.Namespace == namespace {
			names = append(names, loan.Link)
		}
	}
	for _, p := range l.peers {
		if l.supported() && slices.Contains(p.Lend, namespace) && !slices.Contains(names, p.Name) {
			names = append(names, p.Name)
		}
	}
	return names
}

// Cross has the other cluster of a link wait for this node's present state, and asks again until the timeout. lost says that its
// mirror must have expired. The node must have caught up.
func (l *Linker) Cross(ctx context.Context, w apiv1.LinkWait) (last apiv1.Rollout, lost bool) {
	defer l.crossings.Add(-1)
	if running := l.crossings.Add(1); running > maxCrossings {
		clock.Sleep(ctx, retryPause) // callers ask again at once
		return apiv1.Rollout{Incomplete: []string{fmt.Sprintf("this node carries %d waits across links already", maxCrossings)}}, false
	}
	w.Cluster, w.Index = l.opts.State.ClusterID(), l.opts.Events.LastChangeIn(w.Namespace)
	w.Revision = min(cmp.Or(w.Revision, w.Index), w.Index)
	began, timeout, p := time.Now(), millis(w.TimeoutMs), l.peer(w.Link)
	ctx, cancel := context.WithTimeout(ctx, timeout+crossMargin)
	defer cancel()
	last.Incomplete = []string{"the other cluster may still have a mirror, but the settings of " + l.opts.Node.ID() + " lack the link"}
	for attempt := 1; ; attempt++ {
		loan, _ := l.opts.Records.Loans().Get(w.Link, w.Namespace)
		if loan.Expired {
			return apiv1.Rollout{}, true
		}
		if p != nil {
			w.FirstReader, w.SpentMs = loan.FirstReader, min(time.Since(began), timeout).Milliseconds()
			r, failure := p.Wait(ctx, w)
			if failure != nil {
				r = apiv1.Rollout{Incomplete: []string{failure.Problem}}
			}
			last = r
			if failure != nil && attempt < len(p.Servers) && ctx.Err() == nil {
				continue
			}
		}
		stopping := errors.Is(l.opts.Node.Ready(), registry.ErrShuttingDown)
		if last.Done || last.Failure != "" || stopping || time.Since(began) >= timeout || !clock.Sleep(ctx, min(2*retryPause, timeout-time.Since(began))) {
			return last, false
		}
	}
}
