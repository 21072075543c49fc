package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// sameStart is how much younger than a failed instance another must be to replace it, since a fleet does not start at once.
const sameStart = 30 * time.Second

// loss is the instances that a degraded service lacks, and when the last of them failed.
type loss struct {
	missing int
	last    int64
}

// degraded finds the services that have lost half of their instances, or all of several.
func (f *Facts) degraded() map[registry.ServiceKey]loss {
	oldest, lost := f.Now.Add(-outbox.FailureWindow).UnixMilli(), map[registry.ServiceKey]map[registry.Address]outbox.Failure{}
	for _, failure := range f.Failures {
		if k := failure.Key.Service; failure.At >= oldest && f.View.MayRead(k) {
			if lost[k] == nil {
				lost[k] = map[registry.Address]outbox.Failure{}
			}
			if earlier, again := lost[k][failure.Key.Address()]; again { // its restart replaces no other instance
				failure.Registered = earlier.Registered
			}
			lost[k][failure.Key.Address()] = failure
		}
	}
	found := map[registry.ServiceKey]loss{}
	for k, failures := range lost {
		if f.minimum(k) != nil { // the service has said itself how many are enough
			continue
		}
		for _, e := range f.Timeline.Events(timeline.Query{Namespace: k.Namespace, Grouped: k.Grouped, Kind: timeline.Deregistered, Since: oldest}) {
			if e.Time > failures[e.Address].At {
				delete(failures, e.Address)
			}
		}
		s := cmp.Or(f.View.Service(k), &registry.Service{})
		// One alone may be a restart that does not deregister. It is down if anybody waits for it.
		if missing, last := unreplaced(s, failures); missing >= cmp.Or(topology.Serving(s), 2) {
			found[k] = loss{missing, last}
		}
	}
	return found
}

// unreplaced counts the failed instances that have neither come back nor been replaced, and says when the last of them failed.
func unreplaced(s *registry.Service, failures map[registry.Address]outbox.Failure) (missing int, last int64) {
	var gone []outbox.Failure
	for address, failure := range failures {
		if in := s.Instance(address); in == nil || !in.Healthy {
			gone = append(gone, failure)
		}
	}
	if len(gone) == 0 {
		return 0, 0
	}
	slices.SortFunc(gone, func(a, b outbox.Failure) int { return cmp.Compare(a.At, b.At) })
	earliest := slices.MinFunc(gone, func(a, b outbox.Failure) int { return cmp.Compare(a.Registered, b.Registered) }).Registered
	first, last := gone[0].At, gone[len(gone)-1].At
	// One that came after the first failure is a replacement however young the failed ones were.
	from := min(max(first-outbox.FailureWindow.Milliseconds(), earliest+sameStart.Milliseconds()), first)
	missing = len(gone) - replacedInTurn(gone, from)
	for _, in := range s.Instances() {
		if _, cameBack := failures[in.Address]; outbox.Usable(in) && in.Since >= from && !cameBack {
			missing--
		}
	}
	return missing, last
}

// replacedInTurn counts the failed instances whose replacement has failed later. Such a one came after the failure, or it came
// from that time on and outlived the failure by a while. gone is sorted by the time of failure.
func replacedInTurn(gone []outbox.Failure, from int64) (replaced int) {
	covers := make([]int64, len(gone)) // the time before which each can have replaced a failure
	for i, f := range gone {
		if covers[i] = f.Registered; f.Registered >= from {
			covers[i] = max(f.Registered, f.At-sameStart.Milliseconds())
		}
	}
	slices.Sort(covers)
	for _, before := range covers {
		if gone[replaced].At < before {
			replaced++
		}
	}
	return replaced
}
