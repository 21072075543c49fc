package waiting

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// report puts what the members have responded into words, with no more than the caller may read.
type report struct {
	*Wait
	*waits.Result
}

// addTo gives a result its counts, names and warnings.
func (r report) addTo(out *apiv1.Rollout) {
	out.Revision = r.Revision
	out.Current = r.Current
	out.Total = r.Current + len(r.Consumers)
	out.LeftOutTotal = len(r.LeftOut) + r.Unlisted
	out.RemembersVanished = r.RemembersVanished || len(r.Crashed) > 0
	if !r.Failed() {
		out.Warnings = slices.Concat(out.Warnings, r.aboutServices(out.Total+out.LeftOutTotal), r.unseen(), r.aboutMembers())
	}
	if r.missesSomething() {
		out.Warnings = append(out.Warnings, r.aboutNamespace(out.Namespace)...)
	}
	describe := func(c consumers.Consumer, as waits.Exclusion) apiv1.Subscriber {
		s := view.Consumer(c, r.State.Service(c.Service), false)
		s.Application = r.Names.Consumer(new(topology.PeerOf(&c.Identity)), c.Service.Namespace).Text
		s.LeftOutAs = string(as)
		if as == waits.Vanished {
			s.LastSeen = apiv1.Time(time.Unix(0, c.Left).UnixMilli())
		}
		return s
	}
	slices.SortFunc(r.Consumers, func(a, b consumers.Consumer) int { return a.Addr.Compare(b.Addr) })
	for _, c := range r.Consumers {
		if len(out.Behind) < r.Limit && r.Names.MayRead(c.Service) {
			out.Behind = append(out.Behind, describe(c, ""))
		}
	}
	// Each kind has the limit to itself, so that the exits of a rollout cannot hide a silent consumer.
	slices.SortFunc(r.LeftOut, func(a, b waits.LeftOut) int { return cmp.Or(cmp.Compare(a.As, b.As), a.Addr.Compare(b.Addr)) })
	named := map[waits.Exclusion]int{}
	for _, c := range r.LeftOut {
		if named[c.As] < r.Limit && r.Names.MayRead(c.Service) {
			named[c.As]++
			out.LeftOut = append(out.LeftOut, describe(c.Consumer, c.As))
		}
	}
}

func (r report) failure() string {
	needsServing := func(c consumers.Consumer) bool { return c.Why == consumers.OldList && c.NeedsServing() }
	switch {
	case len(r.Served) > 0 && r.Request.Selector != nil:
		return "consumers get an instance that the selector matches"
	case len(r.Served) > 0:
		return r.served(r.Served[0])
	case r.Failed() && slices.ContainsFunc(r.Consumers, needsServing):
		return fmt.Sprintf("the list is empty for %d of the consumers, or has no available instance, and their SDK (such as Rust) by default ignores such a list "+
			"and keeps calling the old instances: start another instance first, or leave them out", r.Stuck)
	case r.Failed():
		return fmt.Sprintf("the list is empty for %d of the consumers, whose SDK (Go, Python or Node.js) by default ignores an empty list "+
			"and keeps calling the old instances: start another instance first, or leave them out", r.Stuck)
	}
	return ""
}
