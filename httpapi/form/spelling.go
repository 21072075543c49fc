package form

import (
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry"
)

// AsRegistered is the address under which an edit or a deregistration finds its instance. An IPv6
// address may be registered with or without brackets, and a hook need not know which. It may wait
// for the leader.
func AsRegistered(r *request.Context, key registry.ServiceKey, a registry.Address) registry.Address {
	if !strings.Contains(a.IP, ":") {
		return a
	}
	if s := r.Catalog.Service(key); r.CatchUp != nil && (s == nil || s.Instance(a) == nil) {
		// Another node may have registered it a moment ago. Without a leader the write that follows fails too.
		_ = r.CatchUp(r.Context())
	}
	other := a
	if other.IP = registry.BareIP(a.IP); other.IP == a.IP {
		other.IP = "[" + a.IP + "]"
	}
	if s := r.Catalog.Service(key); s != nil && s.Instance(a) == nil && s.Instance(other) != nil {
		return other
	}
	return a
}
