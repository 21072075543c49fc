package requests

import (
	"encoding/json"
	"net"
	"net/http"
	"net/netip"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// TestProbeTimes_AreMeasuredAndShownByEveryNode: the catalog always showed the values of a
// service that nobody had probed, whose best time is above its worst.
func TestProbeTimes_AreMeasuredAndShownByEveryNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		instance := memnet.NewServer(http.NotFoundHandler())
		defer instance.Close()
		prober, probed := netip.MustParseAddr("127.0.2.1"), netip.MustParseAddr("127.0.0.1")
		memnet.Current().SetOrigin(prober)
		memnet.Current().SetLink(prober, probed, memnet.Link{Delay: 20 * time.Millisecond})
		c.Leader().MustRegister("db", "127.0.0.1", instance.Listener.Addr().(*net.TCPAddr).Port, "ephemeral=false")
		for _, m := range c.Members() {
			c.Until("measured times on "+m.ID, func() bool {
				var times struct {
					Clusters []struct{ CheckRTBest, CheckRTNormalized, CheckRTWorst int64 }
				}
				_, text := request(t, m, http.MethodGet, prefix+"/catalog/rt/service?serviceName=db", "")
				if json.Unmarshal([]byte(text), &times) != nil || len(times.Clusters) != 1 {
					return false
				}
				got := times.Clusters[0]
				return got.CheckRTBest == 20 && got.CheckRTBest <= got.CheckRTNormalized && got.CheckRTNormalized <= got.CheckRTWorst
			})
		}
	})
}
