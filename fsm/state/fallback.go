package state

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// SetFallbacks replaces the rules, with the digest and the ledger. The caller chooses the sources again.
func (s *State) SetFallbacks(next fallback.Rules) {
	for _, r := range s.Fallbacks.All() {
		if next.Get(r.Scope) != r {
			s.Sum.Sub(HashOf(codec.AppendFallback(nil, r)))
			s.ledger.Borrowing -= r.Bytes()
		}
	}
	for _, r := range next.All() {
		if s.Fallbacks.Get(r.Scope) != r {
			s.Sum.Add(HashOf(codec.AppendFallback(nil, r)))
			s.ledger.Borrowing += r.Bytes()
		}
	}
	s.Fallbacks = next.WithStale(s.Mirrors.Stale())
}

// fallback takes a rule from a snapshot.
func (b *builder) fallback(stored *fallback.Rule) error {
	r, err := fallback.NewRule(*stored)
	if err != nil {
		return fmt.Errorf("fallback of %q: %w", stored, err)
	}
	n := len(b.fallbacks)
	if len(r.Sources) == 0 || !slices.Equal(r.Sources, stored.Sources) || n == fallback.MaxRules || n > 0 && b.fallbacks[n-1].Compare(r.Scope) >= 0 {
		return fmt.Errorf("fallback of %s is not canonical, out of order or beyond the limit", r)
	}
	b.fallbacks = append(b.fallbacks, r)
	b.state.ledger.Borrowing += r.Bytes()
	return nil
}

// linkBorrowers derives the lists of those services that borrow. Their sources must be shown as consumers see them.
func (b *builder) linkBorrowers() error {
	s := b.state
	s.Fallbacks = fallback.NewRules(b.fallbacks).WithStale(s.Mirrors.Stale())
	for _, read := range b.services {
		source, borrows := read.Source()
		if !borrows {
			continue
		}
		linked := s.Reg.Link(s.Reg.Service(read.Key))
		if !linked || !slices.Contains(slices.Collect(s.Fallbacks.Sources(read.Key)), source) {
			return fmt.Errorf("service %s falls back to %s, which does not exist or is not among its sources", read.Key, source)
		}
	}
	return nil
}

// chooseSources brings a backup's state in line with its rules, after running clients and drains have been merged into it.
// SkipAhead must follow: it gives all lists new stamps, and links them.
func (s *State) chooseSources(now int64) {
	var keys []registry.ServiceKey
	for _, namespace := range s.Reg.Namespaces() {
		for _, svc := range s.Reg.Services(namespace) {
			keys = append(keys, svc.Key)
		}
	}
	for _, k := range s.Fallbacks.WithBorrowers(keys) {
		svc, source := s.Reg.Service(k), s.Fallbacks.Choose(k, s.Reg)
		if was, _ := svc.Source(); was == source {
			continue
		}
		draft := registry.NewDraft(k, now)
		if svc != nil {
			draft = registry.Edit(svc)
			s.Sum.Sub(HashOf(codec.AppendService(nil, svc)))
		}
		if added := s.Reg.AddNamespace(k.Namespace); added {
			s.Sum.Add(HashOf(codec.AppendKnown(nil, k.Namespace)))
		}
		draft.SetSource(source, now)
		s.Sum.Add(HashOf(codec.AppendService(nil, draft.Service())))
		s.Publish(draft.Service())
	}
}

// switchesSince are the webhook events for the rules that a restore changes, and for the services with own instances that it switches.
func (s *State) switchesSince(live *State) (events []outbox.Event) {
	for _, r := range live.Fallbacks.All() {
		if s.Fallbacks.Get(r.Scope) == nil {
			events = append(events, fallback.Changed(r.Scope, live.Fallbacks, s.Fallbacks))
		}
	}
	for _, r := range s.Fallbacks.All() {
		if !live.Fallbacks.Has(r) {
			events = append(events, fallback.Changed(r.Scope, live.Fallbacks, s.Fallbacks))
		}
	}
	for _, namespace := range s.Reg.Namespaces() {
		for _, svc := range s.Reg.Services(namespace) {
			before := live.Reg.Service(svc.Key)
			if from, to := fallback.From(before), fallback.From(svc); from != to && (svc.Len() > 0 || outbox.Serves(before)) {
				events = append(events, outbox.Switched(svc.Key, from, to))
			}
		}
	}
	return events
}

// fallbackDemand is what a rule adds. Its removal demands nothing, so that a full budget can be relieved.
func (s *State) fallbackDemand(r *fallback.Rule) (d usage.Demand) {
	after, err := s.Fallbacks.With(r)
	if err != nil || len(r.Sources) == 0 {
		return d
	}
	for _, k := range after.Candidates(r.Scope, s.Reg) {
		if s.Reg.Service(k) == nil && after.Choose(k, s.Reg) != (registry.ServiceKey{}) {
			d.Other += usage.NewBorrower(k)
		}
	}
	return d
}

// borrowersDemand is what the first instance of a service adds in the namespaces that borrow it.
func (s *State) borrowersDemand(k registry.ServiceKey) (bytes int64) {
	for borrower := range s.Fallbacks.Borrowers(k) {
		if s.Reg.Service(borrower) == nil {
			bytes += usage.NewBorrower(borrower)
		}
	}
	return bytes
}
