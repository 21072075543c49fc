package apiv1

import (
	"fmt"
	"strings"
)

// NamespaceDependent is something that ends or changes with a namespace.
type NamespaceDependent struct {
	Kind string `json:"kind" enum:"draft,fallback,permission,token,shared-token,history" doc:"A shared-token and a fallback lose only this namespace."`
	Name string `json:"name"`
}

// NamespacePlan says what the deletion of a namespace would take with it.
type NamespacePlan struct {
	Dependents []NamespaceDependent `json:"dependents,omitempty"`
	Stops      []Stop               `json:"stops" doc:"Empty while services, configurations, standing drains or its own fallback prevent the deletion."`
	// KeepsAccess is for a rolling upgrade.
	KeepsAccess bool   `json:"keepsAccess,omitempty" doc:"The feature level is below 27, so any permission, token or fallback among the dependents prevents the deletion."`
	Tag         uint64 `json:"tag,omitempty" doc:"For If-Match: the deletion then ends nothing that this plan does not name."`
}

// maxNamedDependents bounds the names in one stop.
const maxNamedDependents = 20

var dependentEffects = []struct{ kind, effect string }{
	{"draft", "drops these drafts"},
	{"history", "erases the histories of these deleted configurations"},
	{"permission", "ends these permissions"},
	{"token", "revokes these API tokens"},
	{"shared-token", "takes it out of these API tokens"},
	{"fallback", "takes it out of the fallbacks of"},
}

// DependentStops has one stop for each kind among the dependents of a namespace. It is never nil.
func DependentStops(namespace string, all []NamespaceDependent) []Stop {
	byKind := map[string][]string{}
	for _, d := range all {
		byKind[d.Kind] = append(byKind[d.Kind], d.Name)
	}
	stops := []Stop{}
	for _, e := range dependentEffects {
		names := byKind[e.kind]
		if len(names) == 0 {
			continue
		}
		message := fmt.Sprintf("deleting namespace %s %s: %s", namespace, e.effect, strings.Join(names[:min(len(names), maxNamedDependents)], ", "))
		if others := len(names) - maxNamedDependents; others > 0 {
			message += fmt.Sprintf(" and %d more", others)
		}
		stops = append(stops, Stop{Name: StopDependents, Message: message})
	}
	return stops
}
