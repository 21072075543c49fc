package diagnose

import (
	"cmp"
	"context"
	"fmt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const webhooksCheck = "webhooks"

// checkWebhooks has no finding for a cluster without webhooks.
func checkWebhooks(ctx context.Context, c *api.Client) (findings []finding) {
	var list apiv1.Webhooks
	if err := c.Do(ctx, api.Request{Path: api.Path("webhooks"), Local: true}, &list); err != nil {
		return []finding{{webhooksCheck, "", warned, notChecked(err), ""}}
	}
	for _, w := range list.Items {
		if w.State == apiv1.WebhookOK {
			continue
		}
		advice := "give every node the same webhooks in its settings"
		switch {
		case list.Problem != "":
			advice = ""
		case w.Refused != nil:
			advice = fmt.Sprintf("rollcall webhooks shows the refused event, and rollcall webhooks skip %s passes over it", w.Name)
		case w.State == apiv1.WebhookFailing:
			advice = fmt.Sprintf("check the receiver, and then run rollcall webhooks test %s", w.Name)
		}
		detail := fmt.Sprintf("%s is %s, with %s pending: %s", w.Name, w.State, output.Count(w.Pending, "event"),
			cmp.Or(w.Problem, list.Problem, "the leader has not stored it yet"))
		findings = append(findings, finding{webhooksCheck, "", warned, detail, advice})
	}
	if len(list.Items) > 0 && len(findings) == 0 {
		return []finding{{webhooksCheck, "", passed, "none fails or waits", ""}}
	}
	return findings
}
