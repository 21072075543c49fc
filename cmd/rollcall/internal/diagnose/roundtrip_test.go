package diagnose

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckRoundTrips_WarnsOfDistanceOnly(t *testing.T) {
	for _, c := range []struct {
		millis       int64
		outOfContact []string
		want         string
	}{
		{20, nil, "ok n2 20.0ms"},
		{1, []string{"n2"}, "ok n2 1.0ms"},
		{20, []string{"n2"}, "warn n2 20.0ms (writes do not wait for it)"},
		{90, nil, "warn n2 90.0ms (above the supported 60ms)"},
	} {
		peers := []apiv1.PeerProbe{{ID: "n1"}, {ID: "n2", RoundTrip: apiv1.Millis(c.millis)}}
		got := checkRoundTrips([]apiv1.NodeDiagnostics{{ID: "n1", Peers: peers, OutOfContact: c.outOfContact}, {ID: "old"}})
		if len(got) != 1 || got[0].Result+" "+got[0].Detail != c.want {
			t.Errorf("got %+v, want %s", got, c.want)
		}
	}
}
