package judge

import (
	"testing"
	"time"
)

func TestNodes_OnlyANewClusterMayLackItsID(t *testing.T) {
	at := func(ms int64, id string) Probe { return Probe{At: time.UnixMilli(ms), Node: "n1", Cluster: id} }
	for want, probes := range [][]Probe{{at(0, ""), at(10, "a"), at(20, ""), at(2000, "a")}, {at(0, "a"), at(2000, "")}} {
		var r Report
		r.Nodes(probes, nil)
		if len(r.Violations) != want {
			t.Errorf("%v: %v", probes, r.Violations)
		}
	}
}
