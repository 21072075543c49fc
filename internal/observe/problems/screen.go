package problems

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Screen selects the subscriptions that can be part of a problem by what they ask for, so that nodes report no others.
// It serves one report and is not safe for concurrent use.
type Screen struct {
	misses misses
	ailing map[registry.ServiceKey]bool
}

// NewScreen takes the facts of a node's whole state. It needs no Clients. Another node, whose state may be newer, can name
// more services that are ailing.
func NewScreen(f Facts, more []registry.ServiceKey) *Screen {
	s := &Screen{misses{view: f.View}, map[registry.ServiceKey]bool{}}
	for _, k := range append(f.Ailing(), more...) {
		s.ailing[k] = true
		for borrower := range f.Fallbacks.Borrowers(k) {
			s.ailing[borrower] = true
		}
	}
	return s
}

// Ailing lists the services that may be down or degraded, with old outages after the others, and then those that would not fail over. A service can be there twice.
func (f Facts) Ailing() []registry.ServiceKey {
	services := slices.AppendSeq(slices.Collect(maps.Keys(f.degraded())), maps.Keys(f.loops()))
	services = slices.AppendSeq(services, maps.Keys(f.heldServices()))
	for _, s := range f.View.BelowMinimum() {
		services = append(services, s.Key)
	}
	for _, o := range slices.Backward(f.Outages) {
		if o.Cause != outbox.Dismissed {
			services = append(services, o.Service)
		}
	}
	return append(services, f.Sites.Losses(false)...)
}

// Selects reports whether a subscription asks for a service that is down or degraded, or gets nothing and has a near miss.
func (s *Screen) Selects(subject consumers.Subject) bool {
	return s.ailing[subject.Service] || s.misses.of(subject.Service, subject.Clusters) != nil
}

// Services lists those of the selected subjects, sorted and distinct.
func (s *Screen) Services(subjects []consumers.Subject) (services []registry.ServiceKey) {
	for _, subject := range subjects {
		if s.Selects(subject) {
			services = append(services, subject.Service)
		}
	}
	slices.SortFunc(services, registry.ServiceKey.Compare)
	return slices.Compact(services)
}
