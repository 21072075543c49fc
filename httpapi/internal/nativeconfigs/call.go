package nativeconfigs

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Binder binds the configuration service to the proven caller of a request. It is safe for concurrent use.
type Binder interface {
	Bind(*request.Context) configservice.Access
}

// call is one request. It stands in for rest.Call, which can commit any command.
type call struct {
	context.Context
	Request *request.Context
	configs configservice.Access
	etag    interface{ SetETag(revision uint64) }
	mayRead func(registry.ServiceKey) bool
}

// bound gives a handler the service as the caller may use it.
func bound[I, O any](b Binder, h func(*call, *I) (O, error)) func(*rest.Call, *I) (O, error) {
	return func(c *rest.Call, in *I) (O, error) {
		out, err := h(&call{c.Context, c.Request, b.Bind(c.Request), c, c.MayRead}, in)
		return out, forbidden(c.Request, err)
	}
}

// boundStream is bound for a handler that writes its own response.
func boundStream[I any](b Binder, h func(*call, *I) error) func(*rest.Call, *I) error {
	return func(c *rest.Call, in *I) error {
		return forbidden(c.Request, h(&call{c.Context, c.Request, b.Bind(c.Request), c, c.MayRead}, in))
	}
}

// forbidden words a refusal of the service, and passes other errors on.
func forbidden(r *request.Context, err error) error {
	denied, is := errors.AsType[*configservice.Denied](err)
	if !is {
		return err
	}
	if denied.Key.DataID == "" {
		return rest.Errorf(apiv1.CodeForbidden, "%v", denied)
	}
	verb := "read"
	if denied.Write {
		verb = "change"
	}
	return rest.Errorf(apiv1.CodeForbidden, "%s may not %s the configuration %s: ask an administrator", r.Caller.Name, verb, denied.Key)
}
