// Package diagnose serves the routes behind `rollcall verify`, `doctor` and `debug`. They
// answer in every state of the node, because they are needed most when it is not ready.
package diagnose

import (
	"context"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Source asks all members. Its methods block for a few seconds at most.
type Source interface {
	Verify(ctx context.Context) apiv1.Verification
	Diagnose(ctx context.Context, details bool) apiv1.Diagnostics
}

type diagnosticsInput struct {
	Details bool `query:"details" doc:"Add the settings, metrics and goroutines of each member."`
}

// Endpoints returns the endpoints.
func Endpoints(source Source) []rest.Endpoint {
	admins := request.Access{State: request.NeedNothing, Right: request.RightAdmin}
	return rest.Tagged("cluster",
		rest.JSON(rest.Get("/verification", "verify", "Compare the state of all members at one index", admins),
			func(c *rest.Call, _ *struct{}) (apiv1.Verification, error) { return source.Verify(c), nil }),
		rest.JSON(rest.Get("/diagnostics", "diagnose", "Measure disks, clocks and peer ports of all members", admins),
			func(c *rest.Call, in *diagnosticsInput) (apiv1.Diagnostics, error) {
				return source.Diagnose(c, in.Details), nil
			}),
	)
}
