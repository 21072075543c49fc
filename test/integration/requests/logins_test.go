package requests

import (
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// TestWrongLoginsFromOneAddress_LockNobodyOut: fifty wrong passwords for made-up users from
// one address locked out, for up to five minutes, the right ones from there, as a login and
// as `Authorization: Basic`. Behind a proxy that was everybody.
func TestWrongLoginsFromOneAddress_LockNobodyOut(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		g := startGuarded(t)
		g.addUsers(t, "alice", "bob")
		m, from := g.Followers()[0], "127.0.3.1"
		if status, text, _ := login(m, from, "alice", "secret"); status != http.StatusOK {
			t.Fatalf("before: %d %s", status, text)
		}
		var guessers sync.WaitGroup
		for i := range 10 {
			guessers.Go(func() {
				for j := range 5 {
					if status, text, _ := login(m, from, fmt.Sprint("made-up-", 10*i+j), "guess"); status != http.StatusForbidden {
						t.Errorf("a wrong password: %d %s", status, text)
					}
				}
			})
		}
		guessers.Wait()
		for _, user := range []string{"alice", "bob"} {
			if status, text, _ := login(m, from, user, "secret"); status != http.StatusOK {
				t.Errorf("login of %s: %d %s", user, status, text)
			}
		}
		for _, user := range []string{"alice", "bob"} {
			if status, text := basic(t, m, from, user, "secret"); status != http.StatusOK {
				t.Errorf("Basic of %s: %d %s", user, status, text)
			}
		}
	})
}

// TestTrustedProxy_ItsClientsAreToldApart: what is guessed through a trusted proxy slows the
// client that guesses, whatever that writes into the header, and no other behind the proxy.
func TestTrustedProxy_ItsClientsAreToldApart(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		g := startGuarded(t, func(o *server.Options) { o.TrustedProxies = []string{"127.0.3.0/24"} })
		g.addUsers(t, "alice")
		m := g.Followers()[0]
		through := func(proxy, forwarded, password string) int {
			req, err := http.NewRequest(http.MethodPost, m.HTTP+"/nacos/v1/auth/login?username=alice&password="+password, nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("X-Forwarded-For", forwarded)
			status, _ := sendFrom(proxy, req)
			return status
		}
		const free, waits = 5, 250*time.Millisecond + 500*time.Millisecond
		began := time.Now()
		for i := range free + 2 { // through two proxies, from an address that is made up each time
			status := through(fmt.Sprintf("127.0.3.%d", i%2+1), fmt.Sprintf("10.9.9.%d, 203.0.113.1", i), "guess")
			if status != http.StatusForbidden {
				t.Fatalf("a wrong password: %d", status)
			}
		}
		if took := time.Since(began); took != waits {
			t.Errorf("%d guesses took %s", free+2, took)
		}
		began = time.Now()
		if status := through("127.0.3.1", "203.0.113.2", "secret"); status != http.StatusOK || time.Since(began) > 0 {
			t.Errorf("the right password from another client of the proxy: %d after %s", status, time.Since(began))
		}
	})
}

// basic asks for what any account may see.
func basic(t *testing.T, m *cluster.Member, from, user, password string) (int, string) {
	t.Helper()
	req, err := http.NewRequest(http.MethodGet, m.HTTP+prefix+"/operator/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.SetBasicAuth(user, password)
	return sendFrom(from, req)
}

// TestTokenAfterANewPassword_EndsOnEveryNode: a token of a user who has another password
// now, or who was deleted, opens nothing at any node, and neither does one of before when a
// user of that name comes again.
func TestTokenAfterANewPassword_EndsOnEveryNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		g := startGuarded(t)
		g.addUsers(t, "alice", "bob")
		admin := g.token(t, "admin", time.Now())
		alice, bob := mustLogin(t, g.Members()[0], "alice", "secret"), mustLogin(t, g.Members()[1], "bob", "secret")
		everywhere := func(token string, want int) {
			t.Helper()
			for _, m := range g.Members() {
				wait.Until(t, fmt.Sprintf("%d of %s", want, m.ID), func() bool {
					status, _ := request(t, m, http.MethodGet, prefix+"/operator/metrics", token)
					return status == want
				})
			}
		}
		change := func(method, target string) {
			t.Helper()
			if status, text := request(t, g.Followers()[0], method, "/nacos/v1/auth/users?"+target, admin); status != http.StatusOK {
				t.Fatalf("%s %s: %d %s", method, target, status, text)
			}
		}
		everywhere(alice, http.StatusOK)
		everywhere(bob, http.StatusOK)
		change(http.MethodPut, url.Values{"username": {"alice"}, "newPassword": {"another-secret"}}.Encode())
		change(http.MethodDelete, "username=bob")
		everywhere(alice, http.StatusForbidden)
		everywhere(bob, http.StatusForbidden)
		change(http.MethodPost, url.Values{"username": {"bob"}, "password": {"bob-secret"}}.Encode())
		wait.Until(t, "bob on "+g.Members()[2].ID, func() bool {
			_, found := g.Members()[2].Node.State().Accounts().User("bob")
			return found
		})
		everywhere(mustLogin(t, g.Members()[2], "bob", "bob-secret"), http.StatusOK)
		everywhere(bob, http.StatusForbidden)
	})
}
