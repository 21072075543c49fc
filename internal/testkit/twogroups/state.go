package twogroups

import (
	"reflect"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// State is what a user must leave as it is. The node replaces what it changes, so pointers compare.
type State struct {
	services []*registry.Service
	configs  []*config.Config
	drafts   config.Drafts
	rules    standing.Rules
	settings []any
}

// Protected is the whole state, but for the Writer without the group Mine. A configuration into which a
// secret has been copied is protected there too. The Approver may make and discard drafts.
func (w *World) Protected(from string) (s State) {
	state := w.Node.State()
	for _, service := range state.Services(registry.DefaultNamespace) {
		if from != Writer || service.Key.Group() != Mine {
			s.services = append(s.services, service)
		}
	}
	for c := range state.Configs().Stored() {
		if from != Writer || c.Key.Group != Mine || c.Formal != nil && Shows(c.Formal.Content) {
			s.configs = append(s.configs, c)
		}
	}
	s.drafts = state.Configs().Drafts.Without(func(d *config.Draft) bool {
		return from == Approver || from == Writer && d.Ops[0].Key.Group == Mine && !Shows(d.Ops[0].Content)
	})
	for _, rule := range state.Inspector().StandingDrains() {
		if from != Writer || rule.Group != Mine {
			s.rules = append(s.rules, rule)
		}
	}
	s.settings = []any{state.Accounts(), state.Switches(), state.Namespaces(), state.Quotas(), state.Inspector().Fallbacks().All()}
	return s
}

// SameServices reports whether no service, instance, override or standing drain differs.
func (s State) SameServices(o State) bool {
	return slices.Equal(s.services, o.services) && slices.Equal(s.rules, o.rules)
}

// Same reports whether nothing differs.
func (s State) Same(o State) bool {
	return s.SameServices(o) && slices.Equal(s.configs, o.configs) && slices.Equal(s.drafts, o.drafts) && reflect.DeepEqual(s.settings, o.settings)
}
