package reach

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// One consumer that is behind is enough to go on waiting. So between two looks at all its services, a wait only glances
// at one. A glance can put off the next look, but has no part in any verdict.
const (
	// lookEvery bounds how long a wait overlooks a failure that only a consumer of another service shows.
	lookEvery = 5 * time.Second
	// glanceTimeout keeps a silent member from delaying both the glance and the look that follows.
	glanceTimeout = 250 * time.Millisecond
)

// stillBehind reports whether another look would be of no use yet.
func (p *parts) stillBehind(ctx context.Context) bool {
	var unfinished []*wait
	for _, w := range p.waits {
		if !w.last.Reached() {
			unfinished = append(unfinished, w)
		}
	}
	if len(unfinished) == 0 || time.Since(p.looked) >= lookEvery || slices.ContainsFunc(unfinished, (*wait).barsMoved) {
		return false
	}
	withConsumer := slices.IndexFunc(unfinished, func(w *wait) bool { return len(w.last.Consumers) > 0 })
	return unfinished[max(withConsumer, 0)].glance(ctx)
}

// barsMoved reports whether a change since the last look has altered what the consumers need, as the return of an instance does.
func (w *wait) barsMoved() bool {
	applied := w.opts.State.Applied()
	if applied == w.compared {
		return false
	}
	w.compared = applied
	return !slices.Equal(w.bars(), w.lastBars)
}

// glance reports whether one service shows that the wait must go on. Any service shows a doubt about a member.
func (w *wait) glance(ctx context.Context) bool {
	request := *w.judge.Request
	key := request.Services[0]
	poller := false
	if len(w.last.Consumers) > 0 {
		key = w.last.Consumers[0].Service
		poller = w.last.Consumers[0].Protocol != consumers.GRPC
	}
	request.Services = []registry.ServiceKey{key}
	narrow := *w
	narrow.judge.Request = &request
	q := question{Query: consumers.Query{Services: request.Services}, Bars: []waits.Bar{w.judge.Goals[key].Bar}, Since: w.since, Glance: true}
	q.NoConnections = poller
	ctx, cancel := context.WithTimeout(ctx, glanceTimeout)
	defer cancel()
	asked := time.Now()
	result := narrow.result(q, w.ask(ctx, q), asked)
	conclusive := ctx.Err() == nil && q.covers(result.Since)
	return conclusive && !result.Reached() && !result.Failed()
}
