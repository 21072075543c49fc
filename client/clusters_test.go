package client_test

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// twoClusters have the ports 1 and 2 in orders. The first has the newer list and the higher index.
func twoClusters(t *testing.T) (first, second *cluster.Member) {
	onHost := func(host string) func(*server.Options) {
		return func(o *server.Options) {
			o.HTTPAddr = host + ":8848"
			o.GRPCAddr = host + ":9848"
		}
	}
	c := cluster.Start(t, 1, onHost("127.9.0.1"))
	first = c.Leader()
	second = c.StartNeighbour(1, onHost("127.9.0.2")).Leader()
	second.MustRegister("orders", "10.0.0.1", 2, cluster.Lasting)
	time.Sleep(time.Second)
	first.MustRegister("orders", "10.0.0.1", 1, cluster.Lasting)
	for port := range 50 {
		first.MustRegister("stock", "10.0.0.1", 1+port, cluster.Lasting)
	}
	return first, second
}

func TestClusters_AfterTheLossOfOneTheListOfTheOtherCounts(t *testing.T) {
	for _, protocol := range []client.Protocol{client.Auto, client.HTTP, client.GRPC} {
		t.Run(string(protocol), func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				first, second := twoClusters(t)
				second.Stop()
				service := follow(t, newClient(t, func(o *client.Options) { o.Protocol = protocol }, first.HTTP, second.HTTP))
				told := &mirror{t: t, state: map[string]float64{}}
				service.Subscribe(told.event)
				time.Sleep(5 * time.Second)
				second.Start()
				time.Sleep(time.Minute)
				first.MustRegister("orders", "10.0.0.1", 3, cluster.Lasting) // its event names an index that the other lacks
				wait.Within(t, time.Second, "change in the first cluster", func() bool { return slices.Equal(ports(service.Snapshot()), []int{1, 3}) })

				first.Kill()
				wait.Within(t, 2*time.Second, "list of the second cluster", func() bool { return told.is(map[string]float64{"10.0.0.1:2": 1}) })
				time.Sleep(3 * time.Second)
				second.MustRegister("orders", "10.0.0.1", 4, cluster.Lasting)
				wait.Within(t, time.Second, "change in the second cluster", func() bool { return slices.Equal(ports(service.Snapshot()), []int{2, 4}) })
			})
		})
	}
}

// Servers are asked in turn, and one of them may have founded a second cluster.
func TestClusters_WhileBothRespondTheListDoesNotAlternate(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		first, second := twoClusters(t)
		service := follow(t, newClient(t, func(o *client.Options) { o.PollInterval = time.Second }, first.HTTP, second.HTTP))
		time.Sleep(30 * time.Second)
		for range 200 {
			time.Sleep(300 * time.Millisecond)
			if got := ports(service.Snapshot()); !slices.Equal(got, []int{1}) {
				t.Fatalf("the ports are %v", got)
			}
		}
	})
}
