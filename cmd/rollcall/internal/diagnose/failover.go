package diagnose

import (
	"context"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const failoverCheck = "failover"

// checkFailover only warns, as checkServices does. links is nil for a cluster without any.
func checkFailover(ctx context.Context, c *api.Client, links *apiv1.Links) (findings []finding) {
	if links == nil {
		return nil
	}
	var found apiv1.FailoverFindings
	err := c.Do(ctx, survey("failover/check"), &found)
	switch {
	case api.IsNotFound(err): // an earlier release
		return nil
	case err != nil:
		return []finding{{failoverCheck, "", warned, "not checked: " + err.Error(), ""}}
	case len(found.Findings) == 0:
		return []finding{{failoverCheck, "", passed, "no fallback or drain keeps a service with consumers from a live mirror", ""}}
	}
	for _, f := range found.Findings {
		findings = append(findings, finding{failoverCheck, "", warned, f.Problem, f.Advice})
	}
	return findings
}
