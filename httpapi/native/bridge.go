package native

import (
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// noteBridge lets waits know in which namespaces the bridge has just found instances. It copies none from a mirror.
func (a *API) noteBridge(c *rest.Call, listed []placed) {
	if c.Request.Gin.Request.UserAgent() != apiv1.BridgeAgent {
		return
	}
	namespaces := slices.Compact(rest.Map(listed, func(p placed) string { return p.service.Namespace }))
	a.Reach.BridgeHasRead(slices.DeleteFunc(namespaces, a.State.IsMirror))
}

// drainedCopies names some of the bridge's copies that a plan drains while their originals serve.
func drainedCopies(f *planner.Forecast, plans []apiv1.ServicePlan) (notes []string) {
	const maxNamed = 5
	for _, p := range plans {
		key := keyOf(p.ServiceKey)
		after := f.After(key)
		for _, row := range p.Instances {
			in := after.Instance(registry.Address{Cluster: row.Cluster, IP: row.IP, Port: row.Port})
			if row.Selected && in != nil && !in.Enabled && waiting.HasEnabledOriginal(in) && len(notes) < maxNamed {
				notes = append(notes, hostPort(in.Address)+" of "+topology.Label(key)+apiv1.BridgedCopy)
			}
		}
	}
	return notes
}
