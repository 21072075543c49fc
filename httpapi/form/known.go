package form

import (
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// The Nacos APIs disagree on the characters of names. An API's own rule therefore applies only
// to what does not exist yet: what one protocol created, every route can read, edit and remove.
// The functions below return refusal, which may be nil, unless the thing exists. They may wait
// for the leader, and return the error of that wait.

// UnlessServiceExists waives the refusal of a service's name.
func UnlessServiceExists(r *request.Context, key registry.ServiceKey, refusal error) error {
	return unless(r, refusal, func() bool { return r.Catalog.Service(key) != nil })
}

// UnlessGroupExists waives the refusal of the request's groupName.
func UnlessGroupExists(r *request.Context, refusal error) error {
	return unless(r, refusal, func() bool {
		group := r.Optional("groupName", "")
		return slices.ContainsFunc(r.Catalog.Services(Namespace(r)), func(s *registry.Service) bool { return s.Key.Group() == group })
	})
}

// UnlessNamespaceExists waives the refusal of the request's namespaceId.
func UnlessNamespaceExists(r *request.Context, refusal error) error {
	return unless(r, refusal, func() bool { return slices.Contains(r.Catalog.NamespaceIDs(), Namespace(r)) })
}

// UnlessBorrowed refuses the update of an instance that its service only borrows.
func UnlessBorrowed(r *request.Context, key registry.InstanceKey) error {
	refusal := func() error { return fallback.UnlessBorrowed(r.Catalog.Service(key.Service), key.Address()) }
	return unless(r, refusal(), func() bool { return refusal() == nil })
}

func unless(r *request.Context, refusal error, exists func() bool) error {
	if refusal == nil || exists() {
		return nil
	}
	// Another node may have created it a moment ago.
	if err := r.CatchUp(r.Context()); err != nil || exists() {
		return err
	}
	return refusal
}

// CheckNewService checks the name in a request that creates the service if it is missing.
// Only v1 restricts it, as Nacos 1.4 does, and not with --v1-compat 2.
func CheckNewService(r *request.Context, key registry.ServiceKey) error {
	if r.V2 || r.V1Compat2 {
		return registry.ValidateServiceKey(key)
	}
	refusal := CheckServiceKey(key)
	if refusal == nil || registry.ValidateServiceKey(key) != nil { // the latter cannot exist
		return refusal
	}
	return UnlessServiceExists(r, key, refusal)
}
