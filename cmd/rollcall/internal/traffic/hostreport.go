package traffic

import (
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// drainResult is what a host's drain, or its end, has done to one instance.
type drainResult struct {
	apiv1.InstanceKey
	Changed bool `json:"changed"`
	// Disabled says that consumers still do not get the instance after its drain has ended.
	Disabled bool `json:"stillDisabled,omitempty"`
	// Kept says that somebody has drained it separately, and that this stays.
	Kept bool `json:"drainedSeparately,omitempty"`
	// Wait is that of the whole host, with the consumers of this service.
	Wait *apiv1.Rollout `json:"wait,omitempty"`

	text string
}

func (d hostDrain) report(items []apiv1.HostDrainItem) error {
	var results []drainResult
	for _, item := range items {
		kept := item.Outcome == apiv1.DrainKept
		results = append(results, drainResult{InstanceKey: item.InstanceKey, Changed: item.Changed, Disabled: kept || item.Disabled != "", Kept: kept, text: itemText(item)})
	}
	results = inspect.SortByInstance(results, func(r drainResult) apiv1.InstanceKey { return r.InstanceKey })
	return inspect.Within(d.scope.ServiceKey, cli.Listing[drainResult]{
		Header: []any{"ADDRESS", "CLUSTER", "RESULT"},
		Row:    func(r drainResult) []any { return []any{inspect.Address(r.IP, r.Port), r.Cluster, r.text} },
	}, func(r drainResult) apiv1.ServiceKey { return r.ServiceKey }).Print(d.Session, results)
}

func itemText(item apiv1.HostDrainItem) string {
	text := "was not drained"
	switch item.Outcome {
	case apiv1.Drained:
		return "drained"
	case apiv1.AlreadyDrained:
		return "already drained" + termsOf(item.Override)
	case apiv1.DrainKept:
		return "stays: drained separately" + termsOf(item.Override)
	case apiv1.DrainEnded:
		text = "drain ended"
	}
	if item.Disabled != "" {
		text += "; " + item.Disabled
	}
	return text
}

// termsOf follows "drained". The override is nil if it has ended since.
func termsOf(o *apiv1.Override) (text string) {
	if o == nil {
		return ""
	}
	if o.Author != "" {
		text = " by " + o.Author
	}
	if text += inspect.Remaining(o.Until); o.Reason != "" {
		text += " (" + o.Reason + ")"
	}
	return text
}

// waitOf is the wait for a service, or else the host's wait with only that service's consumers named.
func waitOf(service apiv1.ServiceKey, rollouts []apiv1.Rollout) *apiv1.Rollout {
	i := slices.IndexFunc(rollouts, func(r apiv1.Rollout) bool { return r.ServiceKey == service })
	if i >= 0 {
		return &rollouts[i]
	}
	other := func(c apiv1.Subscriber) bool { return c.ServiceKey != service }
	r := rollouts[0]
	r.ServiceKey = service
	r.Behind = slices.DeleteFunc(slices.Clone(r.Behind), other)
	r.LeftOut = slices.DeleteFunc(slices.Clone(r.LeftOut), other)
	return &r
}
