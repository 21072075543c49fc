package leases

import (
	"net/netip"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

// Java 1.4 waits 50 s for the response to a heartbeat that it sends on a kept connection.
func TestDeadHost_OfANodeLeavesJavaInstancesHealthy(t *testing.T) {
	for _, fastPath := range []bool{true, false} {
		memnet.Test(t, func(t *testing.T) {
			c := cluster.Start(t, 3, func(o *server.Options) {
				o.HTTPAddr, o.HTTPFastPath = netip.MustParseAddrPort(o.PeerAddr).Addr().String()+":8848", fastPath
			})
			o := sdkmodel.Options{SDK: sdkmodel.Java1, Source: netip.MustParseAddr("127.0.2.1")}
			for _, m := range c.Members() {
				o.Nodes = append(o.Nodes, m.Node.HTTPAddr())
			}
			app := sdkmodel.StartDiscovery(o)
			defer app.Close()
			const instances = 12
			for port := range instances {
				if err := app.Register("orders", sdkmodel.Instance{IP: "127.0.2.1", Port: 1 + port}); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(7 * time.Second)
			dead := netip.MustParseAddrPort(c.Followers()[0].Peer).Addr()
			memnet.Current().SetLink(o.Source, dead, memnet.Link{Drop: true})
			time.Sleep(25 * time.Second)
			healthy := 0
			for _, in := range c.Leader().Node.State().Service(registry.NewServiceKey("public", "", "orders")).Instances() {
				if in.Healthy {
					healthy++
				}
			}
			if healthy != instances {
				t.Errorf("fast path %t: %d of %d instances are healthy", fastPath, healthy, instances)
			}
		})
	}
}
