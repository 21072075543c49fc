package problems

import (
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
	"github.com/rollcall-io/rollcall/registry"
)

func (f *Facts) borrows(k registry.ServiceKey) bool {
	_, borrows := f.View.Service(k).Source()
	return borrows
}

// covered reports whether a source serves in place of k, or would. The gaps between the runs of a local copy are then no outage.
func (f *Facts) covered(k registry.ServiceKey) bool {
	for source := range f.Fallbacks.Sources(k) {
		if outbox.Serves(f.View.Service(source)) {
			return true
		}
	}
	return f.borrows(k)
}

// provider is the service whose problems the consumers of k have: its source, or if nobody serves them, the one that failed
// last. Otherwise a source that only borrowers use could be down without being a problem.
func (f *finder) provider(k registry.ServiceKey) registry.ServiceKey {
	if f.Fallbacks.For(k) == nil || outbox.Serves(f.View.Service(k)) {
		return k
	}
	if source, borrows := f.View.Service(k).Source(); borrows {
		return f.ifReadable(source, k)
	}
	last := k
	for source := range f.Fallbacks.Sources(k) {
		if o := f.outages[source]; o != nil && !f.borrows(source) && (f.outages[last] == nil || o.Since > f.outages[last].Since) {
			last = f.ifReadable(source, last)
		}
	}
	return last
}

func (f *finder) ifReadable(k, otherwise registry.ServiceKey) registry.ServiceKey {
	if f.View.MayRead(k) {
		return k
	}
	return otherwise
}
