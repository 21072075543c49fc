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

// traffic is the weight of an instance while it serves, and 0 otherwise. The instance may be nil.
func traffic(in *registry.Instance) float64 {
	if outbox.Usable(in) {
		return in.Weight
	}
	return 0
}

func totalTraffic(instances []*registry.Instance) (sum float64, serving int) {
	for _, in := range instances {
		if t := traffic(in); t > 0 {
			sum += t
			serving++
		}
	}
	return sum, serving
}

func share(in *registry.Instance, total float64) float64 {
	if total == 0 {
		return 0
	}
	return min(traffic(in)/total, 1)
}

// compareShares lists the present instances of a service, first those that change or that selects names.
func compareShares(before, after *registry.Service, selects func(registry.ServiceKey, *registry.Instance) bool) apiv1.ServicePlan {
	totalBefore, serving := totalTraffic(before.Instances())
	totalAfter, remaining := totalTraffic(after.Instances())
	selected := []apiv1.InstanceShare{}
	var others []apiv1.InstanceShare
	for _, in := range before.Instances() {
		next := after.Instance(in.Address)
		row := apiv1.InstanceShare{
			Cluster: in.Cluster, IP: in.IP, Port: in.Port, Selected: next != in || selects(before.Key, in), IgnoresWeight: dubbo.IsProvider(in.Metadata),
			Before: share(in, totalBefore), After: share(next, totalAfter),
		}
		if row.Selected {
			selected = append(selected, row)
		} else if len(others) < maxOthers {
			others = append(others, row)
		}
	}
	return apiv1.ServicePlan{ServiceKey: view.ServiceKey(before.Key), Serving: serving, Remaining: remaining, Instances: append(selected, others...)}
}
