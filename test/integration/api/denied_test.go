package api

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestWait_KeepsAPollerThatHasLostItsPermission(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := withAccounts(t)
		admin := func(method, target, body, want string) {
			t.Helper()
			if a := c.insist(call{user: "admin", method: method, target: target, body: body}); !answers(a, 200, want) {
				t.Fatalf("%s: %d %s, want %s", target, a.Status, a.Body, want)
			}
		}
		poll := func(user string, status int) {
			t.Helper()
			for _, target := range []string{"v1/ns/instance/list?clusters=DEFAULT&udpPort=9&clientIP=127.0.0.7", "v3/client/ns/instance/list?clusterName=DEFAULT"} {
				target = "/nacos/" + target + "&serviceName=orders&app=" + user
				if a := c.send(call{user: user, method: "GET", target: target, headers: []string{"User-Agent: Nacos-Java-Client:v1.4.7"}}); a.Status != status {
					t.Fatalf("%s: %+v", target, a)
				}
			}
		}
		const (
			permission = "/permission?role=reader&resource=public:DEFAULT_GROUP:naming/orders&action=r"
			instance   = "?service=orders&ip=127.0.0.9&port=80"
			wait       = "/subscribers/wait?service=orders&instance=127.0.0.9:80&timeout=0s"
		)
		admin("PUT", "/role?role=reader&user=alice", "", "")
		admin("PUT", permission, "", "")
		admin("PUT", "/instance"+instance, `{"ephemeral":false}`, "")
		poll("alice", 200)
		python := call{user: "alice", method: "GET", target: "/nacos/v1/ns/instance/list?serviceName=orders", headers: []string{"User-Agent: Nacos-Python-Client:v1.0.0"}}
		c.send(python)
		admin("DELETE", permission, "", "")
		c.send(python) // and never again
		for range 12 {
			time.Sleep(10 * time.Second)
			poll("alice", 403)
		}
		poll("bob", 403)
		admin("GET", "/subscribers", "", `{"total":2}`)
		admin("PUT", "/drain"+instance, "", "")
		admin("GET", wait+"&ignore=silent", "", `{"done":false,"behind":[{"reason":"denied"},{"reason":"denied"}],"leftOut":[{"app":"bob"},{"leftOutAs":"never_served"},{"leftOutAs":"vanished"}]}`)
		admin("PUT", permission, "", "")
		poll("alice", 200)
		admin("GET", wait, "", `{"done":true,"current":2,"leftOutTotal":3}`)
	})
}
