package problems

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const (
	// loopGaps gaps within loopWindow add up. Two are a deployment and its rollback.
	loopGaps, loopWindow = 3, 5 * time.Minute
	// failedStart is the time within which an instance that leaves again has not really returned, so that even two gaps add up.
	failedStart = 10 * time.Second
	// settled is how long a service must serve to end a loop. Otherwise each start would reset the timer of an alert.
	settled = time.Minute
)

// loop is the gaps of one service, the oldest first. The last may be an outage that goes on.
type loop []*outbox.Gap

// loops finds the services whose gaps add up to more than a restart may take.
func (f *Facts) loops() map[registry.ServiceKey]loop {
	now, all := f.Now.UnixMilli(), map[registry.ServiceKey]loop{}
	for _, gap := range slices.Backward(f.Gaps) {
		if all[gap.Service] != nil || between(gap.Until, now) <= loopWindow+settled {
			all[gap.Service] = slices.Insert(all[gap.Service], 0, gap)
		}
	}
	for _, o := range f.Outages {
		if all[o.Service] != nil && o.Cause != outbox.Dismissed {
			all[o.Service] = append(all[o.Service], &outbox.Gap{Since: o.Since, Until: max(now, o.Since), Cause: o.Cause})
		}
	}
	found := map[registry.ServiceKey]loop{}
	for k, gaps := range all {
		l := gaps.recent()
		repeats := len(l) >= loopGaps || len(l) == 2 && between(l[0].Until, l[1].Since) < failedStart
		if repeats && l.length() >= restart && between(l.last().Until, now) < settled {
			found[k] = l
		}
	}
	return found
}

// recent are the gaps within loopWindow of the last one, and those before them that the service never settled after.
// A deletion of the service starts the count anew. So does settling after a long outage, which was a problem by itself.
func (l loop) recent() loop {
	for i, gap := range slices.Backward(l) {
		hasSettled := gap != l.last() && between(gap.Until, l[i+1].Since) >= settled
		if gap.Deleted || hasSettled && (between(gap.Until, l.last().Until) > loopWindow || between(gap.Since, gap.Until) >= restart) {
			return l[i+1:]
		}
	}
	return l
}

func (l loop) last() *outbox.Gap { return l[len(l)-1] }

func (l loop) length() (sum time.Duration) {
	for _, gap := range l {
		sum += between(gap.Since, gap.Until)
	}
	return sum
}

func between(from, to int64) time.Duration { return time.Duration(to-from) * time.Millisecond }
