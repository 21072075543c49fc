package httpapi

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestHideServices_KeepsTheirCount(t *testing.T) {
	problems := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "problems"}, []string{"kind", "namespace", "group", "service"})
	problems.WithLabelValues("down", "prod", "MINE", "tax").Set(1)
	problems.WithLabelValues("down", "prod", "THEIRS", "secret").Set(2)
	problems.WithLabelValues("down", "prod", "", "").Set(4)
	problems.WithLabelValues("down", "", "", "").Set(8)
	all := prometheus.NewRegistry()
	all.MustRegister(problems)
	families, err := all.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := hideServices(families[0].Metric, func(k registry.ServiceKey) bool { return k.Group() == "MINE" })
	if len(got) != 2 || len(got[0].Label) != 4 || got[0].Gauge.GetValue() != 1 || len(got[1].Label) != 1 || got[1].Gauge.GetValue() != 14 {
		t.Error(got)
	}
}
