// Package native holds the handlers of /api/v1 for what the registry stores: namespaces, services,
// instances, overrides, events and switches. Other resources are in its sub-packages; rest is what
// all are built with. It starts no goroutines.
package native

import (
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
)

// API serves the registry's resources.
type API struct{}

// Endpoints returns all endpoints of the package.
func (a *API) Endpoints() []rest.Endpoint { return described() }
