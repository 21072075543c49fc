package proofs

import (
	"context"
	"encoding/json"
	"flag"
	"math"
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

var rebalanceClients = flag.Int("rebalance-clients", 300, "the `number` of SDK clients in TestRebalance")

const (
	// rebalanceReconnectTime is what the clients get after the restart of a node.
	rebalanceReconnectTime = 6 * time.Second
	// rebalanceAfterwards outlasts the session TTL, for which an instance stays even if its client never returns.
	rebalanceAfterwards = 35 * time.Second
	// rebalanceClock lets the test's log be compared with the nodes' logs.
	rebalanceClock = "15:04:05.000"
)

// 300 clients of the gRPC SDKs go through a rolling restart and `rollcall clients rebalance`. Each node then holds its
// share of them within 20%, and no consumer was ever given a list that lacked an instance.
func TestRebalance(t *testing.T) {
	if *rebalanceClients < 2*rebalanceServices {
		t.Fatalf("-rebalance-clients must be at least %d", 2*rebalanceServices)
	}
	fleet := startRebalanceFleet(t)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	// The debug log says why each publisher disconnected.
	c := startCluster(t, "--log-level=debug")
	fleet.connect(ctx, t, c.Servers(), *rebalanceClients)

	for _, n := range c.Nodes {
		t.Logf("%s restart of %s", time.Now().Format(rebalanceClock), n.ID)
		must(t, c.Stop(n, syscall.SIGTERM))
		must(t, c.Start(n))
		must(t, c.Ready(n))
		time.Sleep(rebalanceReconnectTime)
	}
	t.Logf("%s connections after the restart: %v", time.Now().Format(rebalanceClock), rebalanceConnections(ctx, t, c))
	began := time.Now()
	shellOf(c).must(t, "clients rebalance")
	t.Logf("the rebalance took %.0f s", time.Since(began).Seconds())
	time.Sleep(rebalanceAfterwards)

	t.Run("each node holds its share", func(t *testing.T) {
		counts := rebalanceConnections(ctx, t, c)
		t.Logf("connections after the rebalance: %v", counts)
		share := float64(*rebalanceClients) / float64(len(c.Nodes))
		for i, held := range counts {
			if math.Abs(float64(held)-share) > 0.2*share {
				t.Errorf("%s holds %d connections, but its share is %.0f", c.Nodes[i].ID, held, share)
			}
		}
	})
	t.Run("no consumer has missed an instance", func(t *testing.T) {
		for _, m := range fleet.members {
			if at, missed := fleet.firstMissed(m); missed && m.provides {
				t.Errorf("%s the instance of %s, port %d, was missing", at.Format(rebalanceClock), m.name, m.port)
			}
		}
	})
	t.Run("every consumer hears of a new instance", func(t *testing.T) {
		// Each of the last clients adds an instance to the service of its predecessor.
		size := len(fleet.members)
		for i := size - rebalanceServices; i < size; i++ {
			fleet.register(ctx, t, fleet.members[i], fleet.members[i-1].service, size+1)
		}
		fleet.awaitLists(ctx, t)
	})
}

// rebalanceConnections returns the number of connections at each node.
func rebalanceConnections(ctx context.Context, t *testing.T, c *cluster.Cluster) (counts []int) {
	for _, n := range c.Nodes {
		target := "http://" + n.HTTP + "/api/v1/clients?limit=1&node=" + n.ID
		body, err := harness.Fetch(ctx, http.DefaultClient, http.MethodGet, target, "")
		must(t, err)
		var page struct{ Total int }
		must(t, json.Unmarshal(body, &page))
		counts = append(counts, page.Total)
	}
	return counts
}
