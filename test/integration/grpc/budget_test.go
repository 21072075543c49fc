package grpc

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

func budgetOf(t *testing.T, m *cluster.Member) (b apiv1.StateBudget) {
	t.Helper()
	if a, err := m.Call(http.MethodGet, "/api/v1/budget", ""); err != nil || json.Unmarshal([]byte(a.Body), &b) != nil {
		t.Fatalf("read the budget: %v %+v", err, a)
	}
	return b
}

// Only one follower has a budget.
func TestStateBudget_OfTheSmallestMemberStopsAFloodAndNobodyElse(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		limited, setting := "", "2MiB"
		c := cluster.Start(t, 3, func(o *server.Options) {
			o.StateBudget = "off"
			if o.NodeID == limited {
				o.StateBudget = setting
			}
		})
		levelled(c)
		small, via := c.Followers()[0], c.Followers()[1]
		restart := func() { small.Stop(); small.Start(); c.WaitReady() }
		limited = small.ID
		restart()
		c.Until("the leader knows the budget", func() bool { return budgetOf(t, c.Leader()).BudgetBytes == 2<<20 })

		flooder, err := simclient.Dial(t.Context(), simclient.Options{Addr: via.Node.GRPC().Addr().String(), Timeout: wait.Patience})
		if err != nil {
			t.Fatal(err)
		}
		defer flooder.Close()
		metadata := map[string]string{"k": strings.Repeat("v", 16_000)}
		batch := []simclient.Instance{{IP: "127.0.0.1", Port: 1, Metadata: metadata}, {IP: "127.0.0.2", Port: 1, Metadata: metadata}}
		refusal, sent := "--state-budget of node "+small.ID, 0
		for ; sent < 100 && (err == nil || !strings.Contains(err.Error(), refusal)); sent++ {
			err = flooder.Publish(t.Context(), fmt.Sprint("flood", sent), batch...)
		}
		if b := budgetOf(t, via); err == nil || !strings.Contains(err.Error(), "error 400") || b.UsedBytes > b.BudgetBytes {
			t.Fatalf("after %d batches: %v, and the state is %+v", sent, err, b)
		}
		neighbour := dial(t, via)
		neighbour.Register("orders", "127.0.0.3")
		via.MustRegister("billing", "127.0.0.4", 80)
		everywhere(c, "flood0", "127.0.0.1", "127.0.0.2")

		// Stored data above the budget opens, and a client whose connection ended comes back.
		setting = "1MiB"
		restart()
		c.Until("the leader knows the budget", func() bool { return budgetOf(t, c.Leader()).BudgetBytes == 1<<20 })
		if a, err := via.Register("billing", "127.0.0.5", 80); err != nil || a.Status != http.StatusBadRequest || !strings.Contains(a.Body, refusal) {
			t.Errorf("a new instance above the budget: %+v, %v", a, err)
		}
		neighbour.Close()
		everywhere(c, "orders")
		dial(t, small).Register("orders", "127.0.0.3")
		everywhere(c, "orders", "127.0.0.3")
		if err := flooder.Publish(t.Context(), "flood0"); err != nil {
			t.Errorf("a withdrawal above the budget: %v", err)
		}
		everywhere(c, "flood0")
		everywhere(c, fmt.Sprint("flood", sent-1))
	})
}

// SDKs remember their last request, even a refused one, and send only that after a reconnect.
func TestQuota_ARefusedRequestAfterAReconnectKeepsWhatWasAccepted(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, nil)
		levelled(c)
		m := c.Leader()
		connect := func() *simclient.Client {
			client, err := simclient.Dial(t.Context(), simclient.Options{Addr: m.Node.GRPC().Addr().String(), Timeout: wait.Patience})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(client.Close)
			return client
		}
		accepted := []simclient.Instance{{IP: "127.0.0.1", Port: 1}, {IP: "127.0.0.2", Port: 1}}
		refused := []simclient.Instance{
			accepted[0], {IP: "127.0.0.2", Port: 1, Metadata: map[string]string{"k": "grown"}}, {IP: "127.0.0.3", Port: 1},
		}
		replay := func(client *simclient.Client) {
			t.Helper()
			if err := client.Publish(t.Context(), "orders", refused...); err == nil || !strings.Contains(err.Error(), "quota exceeded") {
				t.Fatalf("three instances under a quota of two: %v", err)
			}
		}
		first := connect()
		if err := errors.Join(first.Publish(t.Context(), "orders", accepted...), first.Publish(t.Context(), "marker", accepted[0])); err != nil {
			t.Fatal(err)
		}
		if a, err := m.Call(http.MethodPut, "/api/v1/quota?namespace=public", `{"instances":2}`, "Content-Type: application/json"); err != nil || a.Status != http.StatusOK {
			t.Fatalf("set the quota: %+v, %v", a, err)
		}
		replay(first)

		// The old connection outlasts the reconnect, as after the loss of a node.
		second := connect()
		replay(second)
		replay(second)
		first.Close()
		everywhere(c, "marker")
		everywhere(c, "orders", "127.0.0.1", "127.0.0.2")
		if a, err := m.Call(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=orders", ""); err != nil || strings.Contains(a.Body, "grown") {
			t.Errorf("the refused metadata is listed: %+v, %v", a, err)
		}

		// The old connection ends first. Of the instance that has grown, the accepted form is gone with it.
		second.Close()
		everywhere(c, "orders")
		third := connect()
		replay(third)
		everywhere(c, "orders", "127.0.0.1")
		third.Close()
		everywhere(c, "orders")
	})
}
