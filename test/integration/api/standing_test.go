package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestStandingDrain_NeedsThePermissionForAllThatItCanCover(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := withAccounts(t)
		do := func(user, line string, status int, want string) string {
			t.Helper()
			method, target, _ := strings.Cut(line, " ")
			return c.await(call{user: user, method: method, target: target}, status, want).Body
		}
		for _, target := range []string{"/role?role=shop&user=alice", "/permission?role=shop&resource=public:shop:naming/pay*&action=rw",
			"/role?role=hook&user=bob", "/permission?role=hook&resource=public:*:naming/*&action=w",
			"/instance?service=shop@@pay&ip=10.0.0.1&port=1", "/instance?service=hidden&ip=10.0.0.1&port=1", "/instance?service=hidden&ip=10.9.0.1&port=1"} {
			do("admin", "PUT "+target, 200, "")
		}
		const zone = "?select=network=10.0.0.0/16"
		do("bob", "PUT /standing-drain"+zone+"&reason=power", 200, `{"instances":0}`)
		do("bob", "PUT /standing-drain?select=network=10.9.0.1", 200, "")
		for _, route := range []string{"/standing-drains", "/standing-drain/plan" + zone, "/standing-drain/wait" + zone} {
			if body := do("bob", "GET "+route, 200, ""); strings.Contains(body, "hidden") {
				t.Errorf("%s names a service to one who may not read it: %s", route, body)
			}
		}
		do("bob", "GET /standing-drain/plan"+zone, 200, `{"partial":true}`)
		do("bob", "GET /standing-drain/plan?select=cluster=mistyped", 200, `{"partial":null}`)
		do("alice", "GET /standing-drains", 200, `{"items":[{"reason":"power","instances":1}]}`)
		do("alice", "GET /instances", 200, `{"items":[{"enabled":false,"heldBy":[{"reason":"power","author":"bob"}]}]}`)
		do("alice", "DELETE /standing-drain"+zone, 403, "")
		do("alice", "PUT /standing-drain"+zone+"&group=shop", 403, "")
		do("admin", "PUT /standing-drain?select=all&service=", 400, "")
		do("admin", "GET /audit?action=standing_drain&q=power&namespace=public", 200, `{"items":[{"user":"bob","target":"public/network=10.0.0.0/16"}]}`)

		for i := range 22 {
			do("alice", fmt.Sprint("PUT /standing-drain?service=shop@@pay&select=cluster=c", i), 200, "")
		}
		do("alice", "PUT /standing-drain?service=shop@@pay&select=all", 400, "")
		do("bob", "PUT /standing-drain?select=all", 200, "")
	})
}
