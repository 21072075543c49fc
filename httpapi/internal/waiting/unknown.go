package waiting

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/timeline"
)

func unknownInstance(why string) waits.Part {
	return waits.Refuted(why).As(apiv1.FailureUnknownInstance)
}

// unknown says which of the named services and addresses show no sign of a provider, or is "". The caller has probably
// mistyped one, and would stop a process that still gets calls.
func (s *Services) unknown(w *Wait) string {
	if s.Found {
		return ""
	}
	for _, key := range s.Keys {
		if slices.Contains(w.result.Unknown, key) && !w.remembers(key, s.Instances) {
			return w.noSuchInstance(s.Instances, " in "+topology.Label(key), key.Namespace)
		}
	}
	for _, target := range s.Instances {
		one := waits.Targets{target}
		remembered := func(key registry.ServiceKey) bool { return w.remembers(key, one) }
		if !slices.ContainsFunc(w.result.Known, one.Has) && !slices.ContainsFunc(s.Keys, remembered) {
			return w.noSuchInstance(one, "", s.Keys[0].Namespace)
		}
	}
	return ""
}

func (w *Wait) noSuchInstance(targets waits.Targets, where, namespace string) string {
	text := "No such instance is known at " + targetsText(targets) + where + ": check its address, cluster, service, group and namespace."
	return strings.Join(append([]string{text}, w.aboutNamespace(namespace)...), " ")
}

// remembers finds the providers that no recent list shows: one that is drained, and one that has left long ago.
// An instance that is only disabled is no sign, because a PUT with a wrong address can create one.
func (w *Wait) remembers(key registry.ServiceKey, targets waits.Targets) bool {
	for _, in := range instancesOf(w.State.Service(key)) {
		if targets.Has(in.Address) {
			return in.Override() != nil || in.IsWithheld()
		}
	}
	left := func(e *timeline.Event) bool { return e.Kind.Removal() && targets.Has(e.Address) }
	return slices.ContainsFunc(w.Events(timeline.Query{Namespace: key.Namespace, Grouped: key.Grouped}), left)
}
