package grpc

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestConnections_AreShownByEveryNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, longTTL)
		holder, asked := c.Members()[0], c.Members()[1]
		client := connect(t, address(holder), nil)
		publish(t, client, "orders", simclient.Instance{IP: "10.0.0.1"})
		if _, err := client.Subscribe(t.Context(), "stock"); err != nil {
			t.Fatal(err)
		}
		id := holder.Node.GRPC().Roster().Connections("")[0].ID
		shows := func(m *cluster.Member, target, want string) {
			c.Until(target+" with "+want, func() bool {
				a, err := m.Call(http.MethodGet, target, "")
				return err == nil && a.Status == http.StatusOK && strings.Contains(a.Body, want)
			})
		}
		for _, api := range []string{"/nacos/v2/ns", "/nacos/v3/admin/ns"} {
			shows(asked, api+"/client/list", `["`+id+`"]`)
			shows(asked, api+"/client?clientId="+id, `"version":"rollcall-bench"`)
			shows(asked, api+"/client/publish/list?clientId="+id, `"serviceName":"orders"`)
			shows(asked, api+"/client/subscribe/list?clientId="+id, `"serviceName":"stock"`)
			shows(asked, api+"/client/service/publisher/list?serviceName=orders&ip=10.0.0.1&port=0", id)
			shows(asked, api+"/client/service/subscriber/list?serviceName=stock", id)
			shows(asked, api+"/ops/metrics?onlyStatus=false", `"connectionBasedClientCount":1`)
		}
		shows(asked, "/nacos/v1/ns/service/subscribers?serviceName=stock", "rollcall-bench")
		shows(asked, "/nacos/v3/admin/ns/service/subscribers?serviceName=stock", `"totalCount":1`)
		shows(asked, "/nacos/v3/admin/ns/service/subscribers?serviceName=stock&aggregation=false", `"totalCount":0`)
		shows(holder, "/api/v1/status", `"clients":{"rollcall-bench":1}`)

		// After a kick and a reconnect, the old session kept a deregistered instance listed for its TTL.
		holder.Node.GRPC().Kick(id)
		shows(holder, "/api/v1/status", `"ended":{"operator":1}`)
		again := connect(t, address(asked), nil)
		publish(t, again, "orders", simclient.Instance{IP: "10.0.0.1"})
		c.Until("one session", func() bool { return asked.Node.State().SessionCount() == 1 })
		publish(t, again, "orders")
		everywhere(c, "orders")
	})
}
