package rest

import "github.com/rollcall-io/rollcall/internal/registry"

// These are found by type assertion, which falls back silently when a signature changes.
var _ = []interface {
	ServiceKey() registry.ServiceKey
	validate() error
}{ServiceRef{}, InstanceRef{}}
