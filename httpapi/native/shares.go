package native

import (
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// maxOthers bounds the instances of a service that a plan lists beside the selected ones.
const maxOthers = 100

// traffic is how the calls of a service's consumers spread over its instances.
type traffic struct {
	total   float64
	serving int
	// protected says that the protect threshold hands out the unhealthy instances too.
	protected bool
}

func trafficOf(s *registry.Service) traffic {
	t := traffic{protected: s.ProtectThreshold > 0 && registry.SelectV2(s, registry.Query{}).Protected}
	for _, in := range s.Instances() {
		t.total += t.weight(in)
		if outbox.Usable(in) {
			t.serving++
		}
	}
	return t
}

// weight is 0 for an instance that gets no calls, or is nil.
func (t traffic) weight(in *registry.Instance) float64 {
	if in == nil || !in.Enabled || !in.Healthy && !t.protected {
		return 0
	}
	return in.Weight
}

func (t traffic) share(in *registry.Instance) float64 {
	if t.total == 0 {
		return 0
	}
	return min(t.weight(in)/t.total, 1)
}

// compareShares lists the present instances of a service, first those that change or that selects names.
func compareShares(before, after *registry.Service, selects func(registry.ServiceKey, *registry.Instance) bool) apiv1.ServicePlan {
	old, planned := trafficOf(before), trafficOf(after)
	selected := []apiv1.InstanceShare{}
	var others []apiv1.InstanceShare
	for _, in := range before.Instances() {
		next := after.Instance(in.Address)
		row := apiv1.InstanceShare{
			Cluster: in.Cluster, IP: in.IP, Port: in.Port, Selected: next != in || selects(before.Key, in), IgnoresWeight: dubbo.IsProvider(in.Metadata),
			Before: old.share(in), After: planned.share(next),
		}
		if row.Selected {
			selected = append(selected, row)
		} else if len(others) < maxOthers {
			others = append(others, row)
		}
	}
	return apiv1.ServicePlan{ServiceKey: view.ServiceKey(before.Key), Serving: old.serving, Remaining: planned.serving, Protected: planned.protected,
		Instances: append(selected, others...)}
}
