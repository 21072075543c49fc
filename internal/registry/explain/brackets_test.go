package explain

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

func TestExplain_AnAddressInBracketsIsFoundInBothSpellings(t *testing.T) {
	at := registry.Address{Cluster: "DEFAULT", IP: "[::1]", Port: 80}
	in := &registry.Instance{Spec: registry.Spec{Address: at, Enabled: true, Healthy: true, Weight: 1}}
	v := View{Service: registry.Assemble(registry.Service{Key: orders}, []*registry.Instance{in}), All: registry.NewState,
		Events: []*timeline.Event{{Seq: 1, Address: at, Kind: timeline.Unhealthy}}}
	for _, ip := range []string{"[::1]", "::1"} {
		got := Explain(v, Question{Service: orders, IP: ip, Port: 80})
		if got.Summary != "[::1]:80 is returned: it is healthy and enabled, with weight 1." || len(got.Events) != 1 {
			t.Errorf("%s: %s, with %d events", ip, got.Summary, len(got.Events))
		}
	}
}
