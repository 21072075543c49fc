package reach

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// reviewInterval is how often a node looks for consumers that are due for a review.
	reviewInterval = 5 * time.Second
	// reviewedAtOnce bounds the consumers of one question, so that their successors fit into a response.
	reviewedAtOnce = 2000
)

// Review asks the members whether this node's absent consumers have come back, so that waits name only those that have not.
// It runs until ctx ends, and returns its error.
func (r *Reach) Review(ctx context.Context) error {
	for clock.Sleep(ctx, reviewInterval) {
		cases := r.opts.Memory.Cases()
		slices.SortFunc(cases, func(a, b consumers.Case) int { return a.Service.Compare(b.Service) })
		for some := range slices.Chunk(cases, reviewedAtOnce) {
			if ctx.Err() == nil {
				r.review(ctx, some)
			}
		}
	}
	return ctx.Err()
}

// review takes cases that are sorted by service.
func (r *Reach) review(ctx context.Context, cases []consumers.Case) {
	asked := time.Now()
	q := question{Vanished: true, Since: asked.Add(-r.opts.ComeBack).UnixNano()}
	for _, c := range cases {
		q.Services = append(q.Services, c.Service)
		q.Hosts = append(q.Hosts, hostAndService(&c.Consumer))
	}
	q.Services = slices.Compact(q.Services)
	slices.Sort(q.Hosts)
	q.Hosts = slices.Compact(q.Hosts)
	responses := r.ask(ctx, q)
	reports, evidence := r.join(responses)
	inMajority := 2*len(responses) > len(r.opts.Node.Members()) // a node that is cut off takes all others for lost
	r.opts.Memory.Settle(cases, &consumers.Findings{
		Node:     r.opts.Node.ID(),
		Reports:  reports,
		Evidence: evidence,
		Asked:    asked,
		Complete: inMajority && len(r.doubts(responses).Incomplete) == 0,
		Provides: func(id *consumers.Identity) bool { return r.providers.has(id, r.opts.State) },
		Revision: r.revisionOf,
	})
}

func (r *Reach) revisionOf(k registry.ServiceKey) uint64 {
	return consumers.ListOf(r.opts.State.Service(k)).Revision
}
