package diagnose

import (
	"context"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const servicesCheck, namedProblems = "services", 10

// checkServices only warns, since scripts judge the nodes by doctor's exit code.
func checkServices(ctx context.Context, c *api.Client) (findings []finding) {
	var found apiv1.Problems
	err := c.Do(ctx, api.Request{Path: api.Path("problems"), Query: api.Query("limit", fmt.Sprint(namedProblems)), Local: true}, &found)
	// checkFailover reports these, by cause. They come last in the list.
	found.Items = slices.DeleteFunc(found.Items, func(p apiv1.Problem) bool { return p.Kind == apiv1.ProblemNoFailover })
	found.Total -= found.Counts[apiv1.ProblemNoFailover]
	switch {
	case err != nil:
		return []finding{{servicesCheck, "", warned, notChecked(err), ""}}
	case found.Total == 0 && len(found.Incomplete) == 0:
		return []finding{{servicesCheck, "", passed, "none is down, misdirected, degraded or behind", ""}}
	}
	for _, why := range found.Incomplete {
		findings = append(findings, finding{servicesCheck, "", warned, "not fully checked: " + why, ""})
	}
	const advice = "rollcall problems lists all, with the applications that wait"
	for _, p := range found.Items {
		detail := fmt.Sprintf("%s@@%s in %s is %s: %s", p.Group, p.Service, p.Namespace, p.Kind, p.Summary)
		findings = append(findings, finding{servicesCheck, "", warned, detail, advice})
	}
	if more := found.Total - len(found.Items); more > 0 {
		findings = append(findings, finding{servicesCheck, "", warned, "and " + output.Count(more, "other problem"), advice})
	}
	return findings
}
