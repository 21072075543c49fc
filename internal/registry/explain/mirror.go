package explain

import (
	"fmt"
	"slices"
	"strings"
)

// Mirror is a namespace that a link copies from another cluster.
type Mirror struct {
	// State is "live" while it follows its source.
	Link, State string
	// AgeMs is the time since its last contact, or 0 without one.
	AgeMs int64
}

// addMirrors names the mirror that the list comes from, or those of the fallback if nothing serves.
func (a *Answer) addMirrors(v View, q Question) {
	namespaces := []string{q.Service.Namespace}
	if source, borrows := v.Service.Source(); borrows {
		namespaces = []string{source.Namespace}
	} else if !unusedFallback(v).OK {
		for _, name := range v.Sources {
			namespace, _, _ := strings.Cut(name, "/")
			namespaces = append(namespaces, namespace)
		}
	}
	slices.Sort(namespaces)
	for _, namespace := range slices.Compact(namespaces) {
		m, found := q.Mirrors[namespace]
		if !found {
			continue
		}
		fact := Fact{Check: "mirror", OK: m.State == "live", Detail: fmt.Sprintf("mirror %s comes from link %s, and is %s", namespace, m.Link, m.State)}
		if !fact.OK && m.AgeMs > 0 {
			fact.Detail += fmt.Sprintf("; its last contact was %s ago", span(m.AgeMs))
		}
		a.Facts, a.Summary = append(a.Facts, fact), a.Summary+" The "+fact.Detail+"."
	}
}
