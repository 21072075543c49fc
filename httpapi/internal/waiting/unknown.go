package waiting

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

func unknownInstance(why string) waits.Part {
	return waits.Refuted(why).As(apiv1.FailureUnknownInstance)
}

// unknown names the addresses at which none of the services shows a sign of a provider, or is "". The caller has probably
// mistyped one, and would stop a process that still gets calls.
func (s *Services) unknown(w *Wait) string {
	unknown := slices.DeleteFunc(slices.Clone(s.Instances), func(target registry.Address) bool {
		one := waits.Targets{target}
		remembered := func(key registry.ServiceKey) bool { return w.remembers(key, one) }
		return s.Found || slices.ContainsFunc(w.result.Known, one.Has) || slices.ContainsFunc(s.Keys, remembered)
	})
	if len(unknown) == 0 {
		return ""
	}
	first := s.Keys[0]
	text := fmt.Sprintf("No such instance is known at %s: check its address and cluster, the service %s, its group %s and the namespace %s.",
		targetsText(unknown), first.Name(), first.Group(), first.Namespace)
	return strings.Join(append([]string{text}, w.aboutNamespace(first.Namespace)...), " ")
}

// remembers finds the providers that no recent list shows: one that is drained, and one that has left long ago.
// An instance that is only disabled is no sign, because a hook with a wrong address can create one.
func (w *Wait) remembers(key registry.ServiceKey, targets waits.Targets) bool {
	for _, in := range instancesOf(w.State.Service(key)) {
		if targets.Has(in.Address) {
			return in.Override() != nil || in.IsWithheld()
		}
	}
	history := w.history(key)
	left := func(e *timeline.Event) bool {
		inNoList := history.Service == nil || e.Index <= history.Oldest()
		return targets.Has(e.Address) && (e.Kind == timeline.Deregistered || e.Kind.Removal() && inNoList)
	}
	return slices.ContainsFunc(w.Events(timeline.Query{Namespace: key.Namespace, Grouped: key.Grouped}), left)
}
