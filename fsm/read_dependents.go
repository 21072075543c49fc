package fsm

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// Dependents is what the deletion of a namespace would meet. It reads all drafts, permissions and tokens.
func (r *Reader) Dependents(namespace string) dependents.Outlook {
	r.mu.RLock()
	defer r.mu.RUnlock()
	s := r.state
	hasFallback := slices.ContainsFunc(s.Fallbacks.All(), func(rule *fallback.Rule) bool { return rule.Namespace == namespace })
	inUse := hasFallback || len(s.Reg.Services(namespace)) > 0 || len(s.StandingDrains.In(namespace)) > 0
	for c := range s.Configs.StoredIn(namespace) {
		inUse = inUse || c.Live()
	}
	return dependents.Outlook{Set: dependents.Of(namespace, &s.Configs.View, s.Accounts, s.Fallbacks), InUse: inUse, Level: s.Globals.Level}
}
