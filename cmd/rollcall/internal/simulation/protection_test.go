package simulation

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// The lists of rollcall's client have no stamp, so the judge asks every node whether one only shows its instances as healthy.
func TestNoneHealthy_ANodeThatIsFarBehindHasNoSay(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		rs := &readers{nodes: map[*reader]*server.Node{}}
		for _, m := range c.Members() {
			rs.follow(new(reader), m.Node)
		}
		leader := c.Leader()
		leader.MustRegister("orders", "127.0.2.1", 80)
		c.Sync()
		c.Isolate(c.Followers()[0], cluster.Fault{Drop: true})
		leader.MustRegister("orders", "127.0.2.2", 80)
		held := listOf(0, []listed{{IP: "127.0.2.2", Port: 80, Healthy: true, Enabled: true}})
		if rs.noneHealthy(service{name: "orders"}, held) {
			t.Error("a healthy instance counts as unhealthy")
		}
		time.Sleep(heartbeatTimeout + 12*time.Second)
		if !rs.noneHealthy(service{name: "orders"}, held) {
			t.Error("an instance without heartbeats counts as healthy")
		}
	})
}
