package problems

import (
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const causeSourceDown, causeMirrorEmpty = "source_down", "mirror_empty"

func (f *Facts) borrows(k registry.ServiceKey) bool {
	_, borrows := f.View.Service(k).Source()
	return borrows
}

// provider is the service on which the consumers of k depend: its source, or if nobody serves them, the one that failed last.
// The caller may not be allowed to read it.
func (f *finder) provider(k registry.ServiceKey) registry.ServiceKey {
	if f.Fallbacks.For(k) == nil || outbox.Serves(f.View.Service(k)) {
		return k
	}
	if source, borrows := f.View.Service(k).Source(); borrows {
		return source
	}
	last := k
	for source := range f.Fallbacks.Sources(k) {
		if at := f.failedAt(source); at != 0 && at >= f.failedAt(last) && !f.retired(k, source) {
			last = source
		}
	}
	return last
}

// failedAt is 0 for a service that has no outage and is not held.
func (f *finder) failedAt(k registry.ServiceKey) int64 {
	switch o := f.outages[k]; {
	case o != nil && o.Cause != outbox.Dismissed:
		return o.Since
	case f.held[k] != nil:
		return f.held[k].since
	}
	return 0
}

// starved is the problem of a service whose source fails. The client also counts at the source, which would otherwise be no
// problem if only borrowers use it. A mirror is only a copy, so it gets no second problem.
func (f *finder) starved(c *topology.Client, k, source registry.ServiceKey) *problem {
	cause := causeSourceDown
	if f.View.IsMirror(source.Namespace) {
		cause = causeMirrorEmpty
	} else if f.View.MayRead(source) && f.isDown(source) {
		f.affect(f.down(source), c, k)
	}
	if f.downs[k] == nil {
		f.downs[k] = f.problem(key{apiv1.ProblemDown, k, cause, ""}, f.failedAt(source))
	}
	return f.downs[k]
}
