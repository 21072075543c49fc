package problems

import (
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// minimum is nil for a service that has stated none.
func (f *Facts) minimum(k registry.ServiceKey) *int {
	s := f.View.Service(k)
	if s == nil {
		return nil
	}
	return s.MinInstances
}

func (f *Facts) mayBeEmpty(k registry.ServiceKey) bool {
	n := f.minimum(k)
	return n != nil && *n == 0
}

// shortage adds the problem of a service below its minimum. It needs no consumer, and allows no time for a restart.
func (f *finder) shortage(s *registry.Service) *problem {
	outage, serving := f.outages[s.Key], topology.Serving(s)
	switch {
	case f.borrows(s.Key):
	case f.looping[s.Key] != nil, f.held[s.Key] != nil, outage != nil && outage.Cause != outbox.Dismissed:
		return f.down(s.Key)
	case serving == 0:
		p := f.problem(key{apiv1.ProblemDown, s.Key, causeMinimum, ""}, f.lastSetback(s.Key))
		p.NearMiss, f.downs[s.Key] = f.moved(s.Key), p
		return p
	}
	p := f.problem(key{apiv1.ProblemDegraded, s.Key, causeMinimum, ""}, f.lastSetback(s.Key))
	p.Lost = *s.MinInstances - serving
	return p
}

// lastSetback is the time of the newest event that can have taken a service below its minimum, or 0.
func (f *Facts) lastSetback(k registry.ServiceKey) int64 {
	for _, e := range f.Timeline.Events(timeline.Query{Namespace: k.Namespace, Grouped: k.Grouped}) {
		if e.Kind != timeline.Registered && e.Kind != timeline.Recovered && e.Kind != timeline.OverrideCleared {
			return e.Time
		}
	}
	return 0
}
