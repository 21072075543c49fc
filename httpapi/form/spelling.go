package form

import (
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// AsRegistered is the address under which an edit or a deregistration finds its instance. An IPv6
// address may be registered in any spelling, and a hook need not know which.
func AsRegistered(r *request.Context, key registry.ServiceKey, a registry.Address) registry.Address {
	return spelling.In(r.Catalog.Service(key), a)
}

// AwaitSpelling comes before AsRegistered. For an IPv6 address it waits until this node has applied what
// was acknowledged anywhere before, since the instance may just have been registered at another node.
func AwaitSpelling(r *request.Context, a registry.Address) error {
	return spelling.Await(r, a)
}
