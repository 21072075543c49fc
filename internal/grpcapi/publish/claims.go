package publish

import (
	"maps"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// noteAddresses keeps the time since which a client has wanted the same addresses. It needs the session's mu.
func (w *want) noteAddresses(specs []registry.Spec) {
	if !slices.EqualFunc(w.specs, specs, func(a, b registry.Spec) bool { return a.Address == b.Address }) {
		w.since = time.Now().UnixNano()
	}
}

// Claims calls visit for what each open connection has published in a service, with the time since which it has
// wanted those addresses. visit must not block, call the Manager or modify the specs.
func (m *Manager) Claims(visit func(connection string, service registry.ServiceKey, specs []registry.Spec, since time.Time)) {
	m.mu.Lock()
	all := slices.Collect(maps.Values(m.open))
	m.mu.Unlock()
	for _, s := range all {
		s.mu.Lock()
		for _, w := range s.wants {
			visit(s.info.ID, w.key, w.committed, time.Unix(0, w.since))
		}
		s.mu.Unlock()
	}
}
