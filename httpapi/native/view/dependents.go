package view

import (
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Dependents names what depends on a namespace.
func Dependents(set dependents.Set) (all []apiv1.NamespaceDependent) {
	for _, item := range set.Items() {
		all = append(all, apiv1.NamespaceDependent(item))
	}
	return all
}
