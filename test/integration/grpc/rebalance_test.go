package grpc

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestLoaderRoutes_MoveClientsUnseen(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const size, v2, v3 = 11, "/nacos/v2/core/loader/", "/nacos/v3/admin/core/loader/"
		c := cluster.Start(t, 3, longTTL)
		levelled(c)
		nodes := c.Members()
		call := func(m *cluster.Member, method, target string, status int, want string) {
			t.Helper()
			if a, err := m.Call(method, target, ""); err != nil || a.Status != status || !strings.Contains(a.Body, want) {
				t.Fatalf("%s: %d %s %v, want %d %s", target, a.Status, a.Body, err, status, want)
			}
		}
		fleet := grpcclient.StartFleet(t, "orders", size, address(nodes[0]), address(nodes[1]), address(nodes[2]))
		c.Until("all instances", func() bool { return fleet.Published() == size && len(shown(nodes[1], "orders")) == size })
		var short atomic.Int64
		consumer := connect(t, address(nodes[1]), func(hosts []simclient.Instance) { // it ignores requests to move
			if len(hosts) < size {
				short.Add(1)
			}
		})
		if _, err := consumer.Subscribe(t.Context(), "orders"); err != nil {
			t.Fatal(err)
		}

		call(nodes[0], http.MethodPost, v3+"reloadCurrent?count=0", http.StatusOK, `"code":0`)
		c.Until("an empty node", func() bool { return fleet.At(0) == 0 && fleet.Published() == size })
		call(nodes[2], http.MethodGet, v3+"cluster", http.StatusOK, `"completed":true,"max":9,"min":0,"avg":4,"total":12`)
		call(nodes[2], http.MethodGet, v2+"cluster", http.StatusOK, `"sdkConCount":"9"`)

		call(nodes[0], http.MethodGet, v2+"smartReloadCluster?loaderFactor=0.1f", http.StatusOK, "Ok")
		c.Until("equal shares", func() bool { return fleet.At(0) == 4 && fleet.At(1) == 3 && fleet.At(2) == 4 })
		call(nodes[1], http.MethodDelete, "/api/v1/clients/rebalance", http.StatusOK, `"before":9`)

		id := nodes[2].Node.GRPC().Roster().Connections("")[0].ID
		call(nodes[2], http.MethodGet, v2+"current", http.StatusOK, `"connectionId":"`+id+`"`)
		call(nodes[2], http.MethodGet, v2+"reloadClient?connectionId="+id, http.StatusOK, "success")
		c.Until("one more move", func() bool { return fleet.At(0) == 5 })
		if short.Load() > 0 {
			t.Errorf("the consumer got %d short lists", short.Load())
		}
		for _, action := range []string{"clients.reduce", "clients.rebalance", "clients.rebalance.stop", "clients.move"} {
			call(nodes[0], http.MethodGet, "/api/v1/audit", http.StatusOK, `"action":"`+action+`"`)
		}

		for target, field := range map[string]string{
			"reloadCurrent": "count", "reloadCurrent?count=-1": "count", "reloadClient": "connectionId",
			"reloadCurrent?count=1&redirectAddress=n2": "redirectAddress", "smartReloadCluster?loaderFactor=NaN": "loaderFactor",
		} {
			call(nodes[0], http.MethodPost, v3+target, http.StatusBadRequest, field)
		}
		if a, err := nodes[0].Call(http.MethodGet, v2+"reloadCurrent?count=0", "", "Sec-Fetch-Site: cross-site"); a.Status != http.StatusForbidden {
			t.Errorf("a page of another site moved the clients: %d %v", a.Status, err)
		}
	})
}

func TestLoaderRoutes_RefuseAClientThatCannotMove(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, longTTL)
		levelled(c)
		node := c.Members()[0]
		call := func(method, target string, status int, wants ...string) {
			t.Helper()
			a, err := node.Call(method, target, "")
			for _, want := range wants {
				if err != nil || a.Status != status || !strings.Contains(a.Body, want) {
					t.Errorf("%s: %d %s %v, want %d %s", target, a.Status, a.Body, err, status, want)
				}
			}
		}
		client := grpcclient.Open(t, address(node), nil)
		client.SetUp(`{"clientVersion":"` + python3 + `"}`)
		client.Register("orders", "10.0.0.1")
		id := node.Node.GRPC().Roster().Connections("")[0].ID

		const reload = "/core/loader/reloadClient?connectionId="
		call(http.MethodGet, "/nacos/v2"+reload+id, http.StatusBadRequest, python3, "cannot move")
		call(http.MethodPost, "/nacos/v3/admin"+reload+id, http.StatusBadRequest, python3, "cannot move")
		call(http.MethodGet, "/api/v1/audit?action=clients.move", http.StatusOK, `"outcome":"refused"`, `"asked":false`)
		call(http.MethodGet, "/nacos/v2"+reload+"unknown", http.StatusOK, "success")

		client.Close()
		time.Sleep(2 * time.Second)
		if len(shown(node, "orders")) > 0 {
			t.Error("the instance has outlived its client")
		}
	})
}
