package api

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const firstPassword = "first-secret"

// passwordCluster has the users admin and shop, both with firstPassword, and asks for the present password.
type passwordCluster struct {
	*cluster.Cluster
	t           *testing.T
	admin, shop string // tokens
}

func withPasswords(t *testing.T, nodes int, test func(*testing.T, *passwordCluster)) {
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte(firstPassword), 0o600); err != nil {
		t.Fatal(err)
	}
	memnet.Test(t, func(t *testing.T) {
		c := &passwordCluster{t: t}
		c.Cluster = cluster.Start(t, nodes, func(o *server.Options) {
			o.Auth = true
			o.AuthAdminPasswordFile = file
		})
		time.Sleep(time.Second)
		c.admin = c.logIn("admin", firstPassword)
		c.send(c.Leader(), c.admin, "POST /nacos/v1/auth/users?username=shop&password="+firstPassword, http.StatusOK)
		c.shop = c.logIn("shop", firstPassword)
		test(t, c)
	})
}

// send takes "METHOD TARGET [JSON]", and returns the body of the response.
func (c *passwordCluster) send(m *cluster.Member, token, request string, status int) string {
	c.t.Helper()
	method, rest, _ := strings.Cut(request, " ")
	target, body, _ := strings.Cut(rest, " ")
	answer, err := m.Call(method, target, body, "Authorization: Bearer "+token, "Content-Type: application/json")
	if err != nil || answer.Status != status {
		c.t.Fatalf("%s: %v %v, want %d", request, answer, err, status)
	}
	return answer.Body
}

func (c *passwordCluster) logIn(user, password string) string {
	c.t.Helper()
	body := c.send(c.Leader(), "", "POST /nacos/v1/auth/login?username="+user+"&password="+password, http.StatusOK)
	var session struct{ AccessToken string }
	if err := json.Unmarshal([]byte(body), &session); err != nil {
		c.t.Fatal(err)
	}
	return session.AccessToken
}

func TestPassword_EndsLoginsOnlyIfItIsNew(t *testing.T) {
	for name, request := range map[string]string{
		"admin native":   `PUT /api/v1/user?user=shop {"password":"$NEW"}`,
		"admin v1":       "PUT /nacos/v1/auth/users?username=shop&newPassword=$NEW",
		"admin v1 short": "PUT /nacos/v1/auth?username=shop&newPassword=$NEW",
		"admin v3":       "PUT /nacos/v3/auth/user?username=shop&newPassword=$NEW",
		"own native":     `PUT /api/v1/whoami/password {"oldPassword":"` + firstPassword + `","password":"$NEW"}`,
		"own v1":         "PUT /nacos/v1/auth/users?username=shop&newPassword=$NEW&oldPassword=" + firstPassword,
	} {
		t.Run(name, func(t *testing.T) {
			withPasswords(t, 1, func(_ *testing.T, c *passwordCluster) {
				node := c.Leader()
				caller := c.admin
				if strings.HasPrefix(name, "own") {
					caller = c.shop
				}
				c.send(node, caller, strings.ReplaceAll(request, "$NEW", firstPassword), http.StatusOK)
				c.send(node, c.shop, "GET /api/v1/whoami", http.StatusOK)
				c.send(node, caller, strings.ReplaceAll(request, "$NEW", "second-secret"), http.StatusOK)
				c.send(node, c.shop, "GET /api/v1/whoami", http.StatusUnauthorized)
			})
		})
	}
}

func TestPassword_CannotBeTriedByWhoMayNotSetIt(t *testing.T) {
	withPasswords(t, 1, func(t *testing.T, c *passwordCluster) {
		for _, request := range []string{
			`PUT /api/v1/user?user=admin&dryRun=true {"password":"$NEW"}`,
			`PUT /api/v1/whoami/password?dryRun=true {"oldPassword":"guess","password":"$NEW"}`,
			"PUT /nacos/v1/auth/users?username=shop&newPassword=$NEW",
		} {
			right := c.send(c.Leader(), c.shop, strings.ReplaceAll(request, "$NEW", firstPassword), http.StatusForbidden)
			wrong := c.send(c.Leader(), c.shop, strings.ReplaceAll(request, "$NEW", "a-wrong-guess"), http.StatusForbidden)
			if right != wrong {
				t.Errorf("%s responds %s or %s", request, right, wrong)
			}
		}
	})
}

func TestPassword_IsNotTakenForThePresentOneByANodeThatLags(t *testing.T) {
	withPasswords(t, 3, func(t *testing.T, c *passwordCluster) {
		const set = "PUT /nacos/v1/auth/users?username=shop&newPassword="
		leader := c.Leader()
		behind := c.Followers()[0]
		time.Sleep(time.Second)
		c.Link(leader, behind, cluster.Fault{Delay: 200 * time.Millisecond})
		present := behind.Node.State().Accounts()
		c.send(leader, c.admin, set+"second-secret", http.StatusOK)
		if behind.Node.State().Accounts() != present {
			t.Fatal("the follower does not lag")
		}
		c.send(behind, c.admin, set+firstPassword, http.StatusOK)
		c.logIn("shop", firstPassword)
	})
}
