package api

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// needsCluster reports whether a change needs more than a script offers, and has a test of its own.
func needsCluster(op operation) bool {
	return strings.HasPrefix(op.path, "/members/") || op.path == "/backup/restore" || op.path == "/configs/import" ||
		strings.HasPrefix(op.path, "/oidc/") || strings.HasPrefix(op.path, "/webhook/")
}

func get(target string) call { return call{method: "GET", target: target} }

// TestCluster covers what a node must ask the others for.
func TestCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.Start(t, 3, nil)
		all := nodes.Members()
		c := newClient(t, all[0])
		seed(c)
		for _, m := range all {
			c := newClient(t, m)
			c.await(call{method: "POST", target: "/instance/beat?service=orders&ip=10.0.0.1&port=8080"}, 200, "")
			c.await(get("/instances"), 200, `{"items":[{"weight":2,"lease":{"lastBeat":"*","timeLeft":"*"}}]}`)
			c.await(get("/subscribers?service=orders"), 200, `{"items":[{"protocol":"udp","address":"127.0.0.1:9"}]}`)
			c.await(get("/leases"), 200, `{"leading":true,"total":1}`)
			c.await(get("/cluster"), 200, `{"nodes":[{"id":"n1"},{"id":"n2"},{"id":"n3"}],"unreachable":[]}`)
			c.await(get("/audit?limit=1"), 200, `{"items":[{"node":"n1","action":"override.set"}],"unanswered":null}`)
		}

		t.Log("gRPC clients of another node")
		grpcclient.Dial(t, all[1].Node.GRPC().Addr().String()).Subscribe("carts", "")
		a := c.await(get("/clients?node=n2"), 200, `{"items":[{"subscriptions":1}]}`)
		id := decode[apiv1.Page[apiv1.Client]](a).Items[0].ID
		c.await(get("/subscribers?client="+url.QueryEscape(id)), 200, `{"items":[{"protocol":"grpc","service":"carts"}]}`)
		c.await(get("/clients?node=n1"), 200, `{"items":[]}`)

		t.Log("members")
		for _, op := range operations() {
			if strings.HasPrefix(op.path, "/members/") {
				var a cluster.Answer
				wait.Until(t, op.String(), func() bool {
					a = c.send(call{method: op.method, target: op.path + "?dryRun=true&id=" + nodes.Followers()[0].ID})
					return a.Status == http.StatusOK
				}, func() string { return a.Body })
			}
		}

		t.Log("without a leader")
		all[1].Stop()
		all[2].Stop()
		c.await(get("/cluster"), 200, `{"leader":"","unreachable":["*","*"],"leases":{"leading":false}}`)
		c.await(get("/audit"), 200, `{"unanswered":["*","*"]}`)
		c.await(get("/overrides"), 200, `{"total":1}`)
		c.await(get("/leases"), 503, `{"error":{"code":"no_leader"}}`)
		c.await(call{method: "PUT", target: "/service?service=a", body: "{}"}, 503, `{"error":{"code":"no_leader"}}`)
	})
}

func TestImportUser_AFollowerThatIsBehindDoesNotJudgeByItsOldPassword(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.Start(t, 3, nil)
		leader, behind := nodes.Leader(), nodes.Followers()[0]
		importOld := call{method: "POST", target: "/users/import", body: `{"user":"ann","hash":"$2a$04$` + strings.Repeat("a", 53) + `"}`}
		newClient(t, leader).await(importOld, 200, "")
		nodes.Sync()
		nodes.Link(leader, behind, cluster.Fault{Drop: true})
		newClient(t, leader).await(call{method: "PUT", target: "/user?user=ann", body: `{"password":"a-newer-one"}`}, 200, "")
		if a := newClient(t, behind).send(importOld); a.Status == http.StatusOK {
			t.Errorf("ann has another password, but the import is done: %s", a.Body)
		}
	})
}
