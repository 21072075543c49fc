package waiting

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// Fallback is a change of a fallback. A rule without sources stands for its removal.
type Fallback struct {
	Rule *fallback.Rule
	// Since is the index of the change, or 0. Services that stopped borrowing before it are left out.
	Since uint64
}

func (f *Fallback) subject() apiv1.ServiceKey {
	return apiv1.ServiceKey{Namespace: f.Rule.Namespace, Group: f.Rule.Group}
}

func (f *Fallback) missing(w *Wait) string {
	rules := w.Fallbacks()
	if rules.Has(f.Rule) {
		return ""
	}
	return fmt.Sprintf("the fallback of %s has the sources %q, not %q", f.Rule, rules.Get(f.Rule.Scope).Names(), f.Rule.Names())
}

func (f *Fallback) aim(w *Wait) string {
	w.selected = true
	w.Request.Services = w.switched(f.Rule.Scope, f.Since)
	w.Request.Switched = true
	return "No service uses a fallback here, or is known to have done so."
}

// across is nil, because a link carries only a namespace's own instances.
func (f *Fallback) across(*Wait) []*apiv1.LinkWait { return nil }

func (f *Fallback) holds(w *Wait) (waits.Part, error) {
	if err := CatchUp(w.Call); err != nil {
		return waits.Part{}, err
	}
	return provedUnless(f.missing(w)), nil
}

// switched lists the services of a scope that borrow, or have done so since an index. Only the timeline knows those that were cleaned up.
func (w *Wait) switched(scope fallback.Scope, since uint64) (keys []registry.ServiceKey) {
	for _, s := range w.State.Services(scope.Namespace) {
		if scope.Covers(s.Key) && (s.Served() != s || usage.Unowned(s) && s.Revision >= since) {
			keys = append(keys, s.Key)
		}
	}
	for _, e := range w.Events(timeline.Query{Namespace: scope.Namespace, Kind: timeline.ServiceEdited}) {
		if e.IsSwitch() && e.Index >= since && scope.Covers(e.Service) {
			keys = append(keys, e.Service)
		}
	}
	slices.SortFunc(keys, registry.ServiceKey.Compare)
	return slices.Compact(keys)
}
