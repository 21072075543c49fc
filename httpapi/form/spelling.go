package form

import (
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry"
)

// AsRegistered is the address under which an edit or a deregistration finds its instance. An IPv6
// address may be registered with or without brackets, and a hook need not know which.
func AsRegistered(r *request.Context, key registry.ServiceKey, a registry.Address) registry.Address {
	if !strings.Contains(a.IP, ":") {
		return a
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

// AwaitSpelling comes before AsRegistered. For an IPv6 address it waits until this node has applied what
// was acknowledged anywhere before, since the instance may just have been registered at another node.
func AwaitSpelling(r *request.Context, a registry.Address) error {
	if !strings.Contains(a.IP, ":") {
		return nil
	}
	return r.CatchUp(r.Context())
}
