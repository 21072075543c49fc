package grpc

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// An SDK closes its connection to a node whose host is cut off, and may take 30 s to register at the next one.
// The old node hears of the close when it is back.
func TestPartition_AClientThatGaveUpOnTheNodeKeepsItsInstance(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		node := follower(c)
		gaveUp, exits := connect(t, address(node), nil), connect(t, address(node), nil)
		publish(t, gaveUp, "orders", simclient.Instance{IP: "10.0.0.1"})
		publish(t, exits, "orders", simclient.Instance{IP: "10.0.0.2"})
		c.Isolate(node, cluster.Fault{Drop: true})
		time.Sleep(6 * time.Second)
		c.Heal()
		time.Sleep(time.Second)
		gaveUp.Close()
		time.Sleep(15 * time.Second)
		exits.Close() // long after the node's return, so it is gone
		time.Sleep(time.Second)
		if got := shown(c.Agreed(), "orders"); !slices.Equal(got, []string{"10.0.0.1"}) {
			t.Errorf("the list is %v", got)
		}
	})
}
