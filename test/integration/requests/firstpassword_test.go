package requests

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestAdminPasswordFile_CountsOnlyAtTheFirstStart(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "password")
		inFile := "the-first"
		c := cluster.Start(t, 1, func(o *server.Options) {
			if err := os.WriteFile(path, []byte(inFile+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			o.Auth, o.AuthAdminPasswordFile = true, path
			o.Stdout = writerFunc(func(b []byte) (int, error) {
				t.Errorf("printed %q", b)
				return len(b), nil
			})
		})
		m := c.Members()[0]
		signsIn := func(password string) bool {
			a, err := m.Call("POST", "/nacos/v1/auth/login", "username=admin&password="+password)
			return err == nil && a.Status == http.StatusOK
		}
		c.Until("the accounts", func() bool { return m.Node.State().Accounts().Key != "" })
		m.Stop()
		inFile = "the-second"
		m.Start()
		c.WaitReady()
		if first, second := signsIn("the-first"), signsIn("the-second"); !first || second {
			t.Errorf("the first password works: %v, the second: %v", first, second)
		}
	})
}

func TestPreparedAccounts_GiveTokensThatOutlastTheSwitch(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		path, enforce := filepath.Join(t.TempDir(), "password"), false
		if err := os.WriteFile(path, []byte("the-first"), 0o600); err != nil {
			t.Fatal(err)
		}
		c := cluster.Start(t, 1, func(o *server.Options) { o.Auth, o.AuthAdminPasswordFile = enforce, path })
		m := c.Members()[0]
		c.Until("the accounts", func() bool { return m.Node.State().Accounts().Key != "" })
		var right, wrong struct {
			AccessToken string
			TokenTTL    int
		}
		for password, into := range map[string]any{"the-first": &right, "another": &wrong} {
			a, err := m.Call("POST", "/nacos/v1/auth/login", "username=admin&password="+password)
			if err != nil || json.Unmarshal([]byte(a.Body), into) != nil {
				t.Fatalf("login with %s: %v, %v", password, a, err)
			}
		}
		if right.TokenTTL != 18000 || wrong.TokenTTL != 60 {
			t.Errorf("right %+v, wrong %+v", right, wrong)
		}
		expect := func(token string, status int) {
			t.Helper()
			if a, err := m.Register("orders", "127.0.0.2", 80, "accessToken="+token); err != nil || a.Status != status {
				t.Errorf("with the token %q: %v, %v", token, a, err)
			}
		}
		expect(wrong.AccessToken, http.StatusOK)
		m.Stop()
		enforce = true
		m.Start()
		c.WaitReady()
		expect(right.AccessToken, http.StatusOK)
		expect(wrong.AccessToken, http.StatusForbidden)
	})
}
