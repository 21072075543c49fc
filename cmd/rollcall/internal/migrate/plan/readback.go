package plan

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// readBack is how long a write may take to show. Nacos 2 and 3 need about 0.5 s.
	readBack = 2 * time.Second
	// maxWrites writes without effect make a mirror failing. It is then written once every retryFailing.
	maxWrites    = 2
	retryFailing = time.Minute
)

// attempt counts the writes that were meant to end one deviation of a mirror.
type attempt struct {
	deviation string
	writes    int
	last      time.Time
}

// Wrote records that the target accepted a change of the last plan. Later plans check its effect.
func (p *Planner) Wrote(now time.Time, c Change) {
	if h, found := p.mirrors[c.InstanceKey]; found {
		h.attempt.writes++
		h.attempt.last = now
		p.mirrors[c.InstanceKey] = h
	}
}

// due reports whether a mirror with a deviation is written in this round, and whether an earlier write
// had no effect. version tells apart deviations with the same text.
func (r *round) due(key apiv1.InstanceKey, a *attempt, deviation string, version any) (due, repeated bool) {
	if id := fmt.Sprint(deviation, version); id != a.deviation {
		*a = attempt{deviation: id}
	}
	waited := r.now.Sub(a.last)
	if a.writes < maxWrites {
		return a.writes == 0 || waited >= readBack, a.writes > 0
	}
	if waited >= readBack || a.writes > maxWrites {
		r.plan.Failing[key] = deviation
	}
	return waited >= retryFailing, a.writes%2 == 1
}

// update rewrites a mirror that the target does not show as wanted.
func (r *round) update(want, mirror Instance, a *attempt) {
	deviation := deviations(want, mirror)
	if deviation == "" {
		*a = attempt{}
		return
	}
	due, repeated := r.due(mirror.InstanceKey, a, deviation, want.Metadata[keyDigest])
	registered := want.Metadata[keyDigest] == mirror.Metadata[keyDigest] && want.Healthy == mirror.Healthy
	switch {
	case due && r.traits.Overlay && registered != repeated: // the other kind of write follows one without effect
		r.add(Correct, want, mirror.Revision)
	case due:
		r.add(Update, want, mirror.Revision)
	}
}

// remove removes a mirror. One that survives belongs to a client that has the mark from an overlay.
// Clearing the overlay does no harm to a real mirror, whose mark is part of its registration.
func (r *round) remove(mirror Instance, a *attempt) {
	switch due, repeated := r.due(mirror.InstanceKey, a, "is still listed after its removal", mirror.Revision); {
	case due && repeated && r.traits.Overlay && mirror.Healthy:
		r.add(Adopt, mirror.unmarked(), mirror.Revision)
	case due:
		r.add(Remove, mirror, mirror.Revision)
	}
}

// deviations describes how a mirror differs from what was written. It is empty if it does not.
func deviations(want, shown Instance) string {
	var found []string
	if state := state([]Instance{shown}); shown.Enabled != want.Enabled || shown.Healthy != want.Healthy {
		found = append(found, "is "+state)
	}
	if math.Abs(want.Weight-shown.Weight) > weightTolerance*want.Weight {
		found = append(found, fmt.Sprintf("has the weight %v instead of %v", shown.Weight, want.Weight))
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(want.Metadata)), maps.Keys(shown.Metadata))
	keys = slices.DeleteFunc(keys, func(key string) bool { return want.Metadata[key] == shown.Metadata[key] })
	if slices.Sort(keys); len(keys) > 0 {
		found = append(found, "has other metadata: "+strings.Join(slices.Compact(keys), ", "))
	}
	return strings.Join(found, " and ")
}
