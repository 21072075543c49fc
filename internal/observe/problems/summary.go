package problems

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

var outageTexts = map[string]string{
	outbox.ByDeregistration: "its last instance deregistered",
	outbox.ByDisconnection:  "its last instance lost its connection without deregistering",
	outbox.ByExpiry:         "its last instance stopped sending heartbeats",
	outbox.ByHealth:         "its last instance became unhealthy",
	outbox.ByDisabling:      "its last instance was drained or disabled",
	outbox.ByRestore:        "a restore removed its instances",
	fallback.BorrowingEnded: "it has no available instance, and no longer uses a fallback",
	causeSourceDown:         "it has no available instance, and the source of its fallback has lost its last one",
	causeMirrorEmpty:        "no instance is available here or in the mirror of the other cluster",
}

// summary says what is wrong, without the service, the time and the consumers.
func summary(p *apiv1.Problem) string {
	switch {
	case p.Kind == apiv1.ProblemNoFailover:
		return p.Failover.Summary
	case p.Kind == apiv1.ProblemDown && p.NearMiss != nil:
		return outageText(p) + "; it has instances in " + where(p.NearMiss)
	case p.Kind == apiv1.ProblemDown:
		return outageText(p)
	case p.Cause == causeMinimum:
		return fmt.Sprintf("it needs %d available instances and has %d", p.Lost+p.Serving, p.Serving)
	case p.Kind == apiv1.ProblemDegraded:
		return fmt.Sprintf("%d of %d instances have failed and have no replacement", p.Lost, p.Lost+p.Serving)
	case p.Kind == apiv1.ProblemBehind:
		return "consumers lack its current list: " + apiv1.ReasonText(p.Cause)
	case p.Cause == string(consumers.Denied):
		return "consumers are refused: their credentials are wrong or lack the permission"
	case p.NearMiss == nil:
		return "consumers are refused: a node lacks the memory"
	case p.Clusters != "":
		return "consumers ask for cluster " + p.Clusters + " and get nothing; it has instances in " + where(p.NearMiss)
	}
	return "consumers get nothing; it has instances in " + where(p.NearMiss)
}

func outageText(p *apiv1.Problem) string {
	text := cmp.Or(outageTexts[p.Cause], "no instance is available")
	if p.Gaps > 0 {
		text = fmt.Sprintf("it keeps failing, with %d gaps of %v in all; most recently %s", p.Gaps, time.Duration(p.GapSeconds)*time.Second, text)
	}
	if p.StandingDrain != "" {
		text += "; instances are excluded by the standing drain " + p.StandingDrain
	}
	if p.MinInstances != nil {
		text += fmt.Sprintf("; its minimum is %d", *p.MinInstances)
	}
	return text
}

func where(m *apiv1.NearMiss) string {
	dubbo := strings.Split(m.Service+":::", ":") // providers:INTERFACE:VERSION:GROUP
	texts := map[string]string{
		"namespace": "namespace " + m.Namespace, "group": "group " + m.Group, "cluster": "cluster " + m.Cluster,
		"name":          "service " + m.Service,
		"Dubbo version": "Dubbo version " + cmp.Or(dubbo[2], "(none)"),
		"Dubbo group":   "Dubbo group " + cmp.Or(dubbo[3], "(none)"),
	}
	parts := strings.Split(m.Differs, ", ")
	for i, part := range parts {
		parts[i] = texts[part]
	}
	return strings.Join(parts, ", ")
}
