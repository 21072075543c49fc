package linker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// crossMargin is what the other cluster may take beyond a wait's timeout: its mirror's delay, and a look at a silent member.
const crossMargin = 3500 * time.Millisecond

// maxCrossings bounds the calls of a node, which outlast the local parts of their waits.
const maxCrossings = 512

// maxServices is the limit of apiv1.LinkWait.Services.
const maxServices = 256

// LentTo names the links whose clusters may hold the instances of a namespace. The node must have caught up.
func (l *Linker) LentTo(namespace string) (names []string) {
	for _, loan := range l.opts.Records.Loans() {
		if loan.Namespace == namespace {
			names = append(names, loan.Link)
		}
	}
	for _, p := range l.peers() {
		if slices.Contains(p.Lend, namespace) && !slices.Contains(names, p.Name) {
			names = append(names, p.Name)
		}
	}
	return names
}

// Cross has the other cluster of a link wait for this node's present state, and asks again until the timeout. lost says that
// the loan has expired, and that nobody there can take part. The node must have caught up.
func (l *Linker) Cross(ctx context.Context, w apiv1.LinkWait) (last apiv1.Rollout, lost bool) {
	defer l.crossings.Add(-1)
	if running := l.crossings.Add(1); running > maxCrossings {
		clock.Sleep(ctx, retryPause) // callers ask again at once
		return apiv1.Rollout{Incomplete: []string{fmt.Sprintf("this node carries %d propagation checks across links already", maxCrossings)}}, false
	}
	w.Cluster, w.Index = l.opts.State.ClusterID(), l.opts.Events.LastChangeIn(w.Namespace)
	w.Revision = min(cmp.Or(w.Revision, w.Index), w.Index)
	deadline := time.Now().Add(millis(w.TimeoutMs - w.SpentMs))
	ctx, cancel := context.WithDeadline(ctx, deadline.Add(crossMargin))
	defer cancel()
	for {
		last, lost = l.ask(ctx, w, deadline)
		left := time.Until(deadline)
		stopping := errors.Is(l.opts.Node.Ready(), registry.ErrShuttingDown)
		if lost || last.Done || last.Failure != "" || stopping || left <= 0 {
			return last, lost
		}
		clock.Sleep(ctx, min(2*retryPause, left))
		if ctx.Err() != nil {
			return last, false
		}
	}
}

// ask tries each server until one runs the wait. An expired loan only shows that the other cluster
// does not read. It may lack a leader or a valid token while its consumers run on, so it is left out only if it is silent or has no mirror.
func (l *Linker) ask(ctx context.Context, w apiv1.LinkWait, deadline time.Time) (r apiv1.Rollout, lost bool) {
	loan, _ := l.opts.Records.Loans().Get(w.Link, w.Namespace)
	p := l.peer(w.Link)
	if p == nil {
		r.Incomplete = []string{"the other cluster may still have a mirror, but the settings of " + l.opts.Node.ID() + " lack the link"}
		return r, loan.Expired
	}
	w.FirstReader = loan.FirstReader
	w.LoanExpired = loan.Expired
	if loan.Expired {
		silent := p.Silent(ctx)
		if silent {
			return r, true
		}
	}
	var warnings []string
	if w.Selector != nil && len(w.Services) > maxServices {
		w.Services = w.Services[:maxServices]
		if loan.Expired {
			warnings = []string{fmt.Sprintf("Of the services that the mirror there has forgotten, the propagation check covers at most %d.", maxServices)}
		}
	}
	var problem string
	for range p.Servers {
		w.SpentMs = w.TimeoutMs - max(time.Until(deadline), 0).Milliseconds()
		result, failure := p.Wait(ctx, w)
		if failure == nil {
			result.Warnings = append(result.Warnings, warnings...)
			return result, false
		}
		if loan.Expired && failure.NoMirror {
			return r, true
		}
		problem = cmp.Or(problem, failure.Problem)
		if ctx.Err() != nil {
			break
		}
	}
	if loan.Expired {
		problem += "; that cluster has stopped reading but may still have consumers, so repair this, or leave it out with --ignore link=" + w.Link
	}
	r.Incomplete = []string{problem}
	return r, false
}
