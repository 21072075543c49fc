package diagnose

import (
	"context"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const clientsCheck = "clients"

// checkClients names those that are set up wrongly. It only warns, since strangers can cause its findings.
func checkClients(ctx context.Context, c *api.Client) (findings []finding) {
	kinds := []string{apiv1.MistakeRefused, apiv1.MistakeUnprepared, apiv1.MistakeNamespace, apiv1.MistakeUnconnected}
	var found apiv1.Mistakes
	err := c.Do(ctx, api.Request{Path: api.Path("mistakes"), Query: api.Query("kind", strings.Join(kinds, ",")), Local: true}, &found)
	if err != nil { // an earlier release, or what checkServices reports
		return nil
	}
	for _, m := range found.Items {
		detail := m.Sentence()
		if m.Namespace != "" {
			detail = "in " + m.Namespace + ", " + detail
		}
		findings = append(findings, finding{clientsCheck, "", warned, detail, m.Advice})
	}
	for _, note := range found.Notes {
		findings = append(findings, finding{clientsCheck, "", warned, note, ""})
	}
	return findings
}
