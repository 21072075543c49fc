package problems

import (
	"cmp"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// longAgo is the start of an outage whose events the timeline has dropped.
const longAgo = 1

// MirrorOutages derives the outages in the mirrors that fallbacks use, since the state records none there. A link does not
// say why an instance has gone, so they allow no time for a restart. all must show every service.
func MirrorOutages(all *topology.View, t Timeline, rules fallback.Rules) (outages []*outbox.Outage) {
	since := map[registry.ServiceKey]int64{}
	for namespace := range usedMirrors(all, rules) {
		for _, s := range all.Services(namespace) {
			since[s.Key] = longAgo
		}
		for _, e := range t.Events(timeline.Query{Namespace: namespace}) {
			if e.Kind != timeline.CleanedUp {
				since[e.Service] = max(since[e.Service], e.Time)
			}
		}
	}
	maps.DeleteFunc(since, func(k registry.ServiceKey, _ int64) bool { return outbox.Serves(all.Service(k)) })
	for k, at := range since {
		outages = append(outages, &outbox.Outage{Service: k, Since: at, Cause: causeMirrorEmpty})
	}
	slices.SortFunc(outages, func(a, b *outbox.Outage) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), a.Service.Compare(b.Service))
	})
	return outages
}

func usedMirrors(v *topology.View, rules fallback.Rules) map[string]bool {
	used := map[string]bool{}
	for _, r := range rules.All() {
		for _, source := range r.Sources {
			if v.IsMirror(source.Namespace) {
				used[source.Namespace] = true
			}
		}
	}
	return used
}

// retired reports whether an operator has deleted a service since its source in a mirror failed. The mirror takes no deletion itself.
func (f *finder) retired(k, source registry.ServiceKey) bool {
	deleted := func(gap *outbox.Gap) bool { return gap.Deleted && gap.Service == k && gap.Until >= f.failedAt(source) }
	own := f.outages[k]
	return own != nil && own.Cause == outbox.Dismissed && f.View.IsMirror(source.Namespace) && slices.ContainsFunc(f.Gaps, deleted)
}

// offers reports whether consumers could be sent to a service. They get a mirror's instances through a fallback, so the
// borrower in their own namespace stands for the mirror.
func (m *misses) offers(s *registry.Service, namespace string) bool {
	if s.Key.Namespace != namespace {
		return outbox.Serves(s) && !m.view.IsMirror(s.Key.Namespace)
	}
	source, borrows := s.Source()
	return outbox.Serves(s) || borrows && m.view.IsMirror(source.Namespace)
}
