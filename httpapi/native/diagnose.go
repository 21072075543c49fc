package native

import (
	"context"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Diagnoser asks all members. Its methods block for a few seconds at most.
type Diagnoser interface {
	Verify(ctx context.Context) apiv1.Verification
	Diagnose(ctx context.Context, details bool) apiv1.Diagnostics
}

type diagnosticsInput struct {
	Details bool `query:"details" doc:"Add the settings, metrics and goroutines of each member. From another machine, this always needs a login."`
}

// DiagnosisEndpoints serve `rollcall verify`, `doctor` and `debug`. They respond in every state of the node, because
// they are needed most when it is not ready.
func DiagnosisEndpoints(source Diagnoser) []rest.Endpoint {
	return rest.Tagged("cluster",
		rest.JSON(rest.Get("/verification", "verify", "Compare the state of all members at one index", request.RoutineFigures),
			func(c *rest.Call, _ *struct{}) (apiv1.Verification, error) { return source.Verify(c), nil }),
		rest.JSON(rest.Get("/diagnostics", "diagnose", "Measure disks, clocks and peer ports of all members", request.RoutineFigures),
			func(c *rest.Call, in *diagnosticsInput) (apiv1.Diagnostics, error) {
				return diagnose(c, source, in.Details)
			}),
	)
}

// diagnose keeps the details, and the names of tokens and roles, for those who may administer.
func diagnose(c *rest.Call, source Diagnoser, details bool) (apiv1.Diagnostics, error) {
	refusal := c.Administer()
	if refusal != nil && details {
		return apiv1.Diagnostics{}, refusal
	}
	all := source.Diagnose(c, details)
	if refusal == nil {
		return all, nil
	}
	for i := range all.Nodes {
		all.Nodes[i].Tokens = nil
		all.Nodes[i].WideRoles = nil
	}
	return all, nil
}
