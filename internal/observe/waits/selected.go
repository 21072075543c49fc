package waits

import (
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/registry"
)

// Selected is the addresses in a service that a standing drain is about: those that it matches now, whatever their
// metadata was in older lists, and those that it matched when they were removed.
func Selected(s *standing.Selector, h *consumers.History) map[registry.Address]bool {
	if h.Service == nil {
		return nil
	}
	selected := map[registry.Address]bool{}
	for _, in := range h.Service.Instances() {
		if s.Matches(in) {
			selected[in.Address] = true
		}
	}
	for _, change := range h.Changes {
		for _, e := range change.Changes {
			if e.After == nil && s.Matches(e.Before) && h.Service.Instance(e.Before.Address) == nil {
				selected[e.Before.Address] = true
			}
		}
	}
	return selected
}
