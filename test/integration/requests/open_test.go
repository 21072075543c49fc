package requests

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/health/probe"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// openNode has --auth=false, and the users ann, who has no role, and root, an administrator.
type openNode struct {
	*cluster.Member
	t *testing.T
}

const openPassword = "the-password"

func startOpen(t *testing.T) openNode {
	n := openNode{cluster.Start(t, 1, func(o *server.Options) { o.AuthOff = true }).Leader(), t}
	for _, user := range []string{"ann", "root"} {
		n.Must(t, http.MethodPost, "/nacos/v1/auth/users", "username="+user+"&password="+openPassword)
	}
	if answer, err := n.Call(http.MethodPut, "/api/v1/role?role=ROLE_ADMIN&user=root", ""); err != nil || answer.Status != http.StatusOK {
		t.Fatal(answer, err)
	}
	return n
}

// remote sends a request as from another machine. A body is JSON.
func (n openNode) remote(status int, method, target, body, token string) string {
	n.t.Helper()
	headers := []string{"X-Forwarded-For: 192.0.2.7", "Content-Type: application/json"}
	if token != "" {
		headers = append(headers, "Authorization: Bearer "+token)
	}
	answer, err := n.Call(method, target, body, headers...)
	if err != nil || answer.Status != status {
		n.t.Fatalf("%s %s: %d %s %v, want %d", method, target, answer.Status, answer.Body, err, status)
	}
	return answer.Body
}

func (n openNode) login(user, password string) string {
	n.t.Helper()
	var session struct{ AccessToken string }
	body := n.remote(http.StatusOK, http.MethodPost, "/nacos/v1/auth/login?username="+user+"&password="+password, "", "")
	if err := json.Unmarshal([]byte(body), &session); err != nil || session.AccessToken == "" {
		n.t.Fatal(body, err)
	}
	return session.AccessToken
}

func TestOpenCluster_WrongCredentialsCountAsNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n := startOpen(t)
		for _, token := range []string{n.login("nacos", "nacos"), n.login("root", "wrong"), "a.b.c", n.login("ann", openPassword)} {
			n.remote(http.StatusOK, http.MethodPost, "/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.1&port=80", "", token)
			n.remote(http.StatusOK, http.MethodGet, "/api/v1/instances?service=orders", "", token)
			n.remote(http.StatusForbidden, http.MethodGet, "/nacos/v1/auth/users?pageNo=1&pageSize=9", "", token)
		}
		n.remote(http.StatusOK, http.MethodGet, "/nacos/v1/auth/users?pageNo=1&pageSize=9", "", n.login("root", openPassword))
	})
}

func TestOpenCluster_LoginsOfAFleetWithUnusedCredentialsDoNotWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n := startOpen(t)
		for user, limit := range map[string]time.Duration{"nacos": 0, "ann": time.Second} {
			for _, password := range strings.Fields("a b c d e f g h i j") {
				began := time.Now()
				n.login(user, password)
				if took := time.Since(began); took > limit+100*time.Millisecond {
					t.Fatalf("a login of %s took %v", user, took)
				}
			}
		}
	})
}

func TestOpenCluster_PurgesAndDebugDetailsAreAdministration(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n := startOpen(t)
		root := n.login("root", openPassword)
		change := func(action string) string { return `{"changes":[{"action":"` + action + `","dataId":"db"}]}` }
		n.Must(t, http.MethodPost, "/nacos/v1/cs/configs", "group=DEFAULT_GROUP&dataId=db&content=1")
		n.remote(http.StatusOK, http.MethodPost, "/api/v1/configs/changes", change("delete"), "")
		n.remote(http.StatusForbidden, http.MethodPost, "/api/v1/configs/changes", change("purge"), "")
		n.remote(http.StatusOK, http.MethodPost, "/api/v1/configs/changes", change("purge"), root)
		if audit := n.remote(http.StatusOK, http.MethodGet, "/api/v1/audit?action=config.purge", "", root); !strings.Contains(audit, `"user":"root"`) {
			t.Errorf("the audit log does not name who has purged: %s", audit)
		}
		n.remote(http.StatusOK, http.MethodGet, "/api/v1/configs/hold", "", "")
		n.remote(http.StatusOK, http.MethodGet, "/api/v1/diagnostics", "", "")
		n.remote(http.StatusUnauthorized, http.MethodGet, "/api/v1/diagnostics?details=true", "", "")
		n.remote(http.StatusForbidden, http.MethodGet, "/api/v1/diagnostics?details=true", "", n.login("ann", openPassword))
		n.remote(http.StatusOK, http.MethodGet, "/api/v1/diagnostics?details=true", "", root)
	})
}

func TestOpenCluster_NamesTheClientsThatAuthWouldRefuse(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n := startOpen(t)
		for app, token := range map[string]string{"anonymous": "", "powerless": n.login("ann", openPassword), "ready": n.login("root", openPassword)} {
			n.remote(http.StatusOK, http.MethodPost, "/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.1&port=80&app="+app, "", token)
		}
		causes := func(query string) map[string]string {
			var found apiv1.Mistakes
			if err := json.Unmarshal([]byte(n.remote(http.StatusOK, http.MethodGet, "/api/v1/mistakes"+query, "", "")), &found); err != nil {
				t.Fatal(err)
			}
			byApp := map[string]string{}
			for _, m := range found.Items {
				byApp[m.App] = m.Cause
			}
			return byApp
		}
		if got := causes("?kind=unprepared"); len(got) != 2 || got["anonymous"] != apiv1.CauseNoCredentials || got["powerless"] != apiv1.CauseForbidden {
			t.Errorf("--auth would refuse %v", got)
		}
		if got := causes(""); len(got) > 0 {
			t.Errorf("these count as refused now: %v", got)
		}
	})
}

func TestProbe_CannotAdministerTheNodeThatSendsIt(t *testing.T) {
	m := cluster.StartCalm(t, 1, nil).Leader()
	address := strings.TrimPrefix(m.HTTP, "http://")
	check := func(path string) probe.Outcome {
		outcome, _ := probe.NewHTTP().Check(t.Context(), address, registry.Checker{Path: path})
		return outcome
	}
	if check("/livez") != probe.Up || check("/api/v1/users") != probe.Refused {
		t.Error("a probe should reach the node, and be refused its accounts")
	}
}

func TestRefusal_HasItsRemediesInTheStatusLine(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, func(o *server.Options) { o.TrustedProxies = []string{"127.0.0.0/8"} })
		response, err := c.Client(time.Second*5).Post(c.Leader().HTTP+"/nacos/v1/auth/users/login?username=nacos&password=nacos", "", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if !strings.HasPrefix(response.Status, "403 Forbidden: ") || !strings.Contains(response.Status, "ROLLCALL_AUTH=false") {
			t.Errorf("the status is %q", response.Status)
		}
	})
}
