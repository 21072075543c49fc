package requests

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func withFirstPassword(t *testing.T, password string) func(*server.Options) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(path, []byte(password), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(o *server.Options) {
		o.Auth = true
		o.AuthAdminPasswordFile = path
	}
}

func TestNewPassword_NeedsEightCharactersAndOnesOwnThePresentOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, withFirstPassword(t, "the-first"))
		m := c.Members()[0]
		c.Until("the accounts", func() bool { return m.Node.State().Accounts().Key != "" })
		admin := mustLogin(t, m, "admin", "the-first")
		for _, step := range []struct {
			method, query string
			status        int
			says          string
		}{
			{http.MethodPost, "username=bob&password=1234567", http.StatusBadRequest, "at least 8 characters"},
			{http.MethodPost, "username=ann&password=12345678", http.StatusOK, ""},
			{http.MethodPut, "username=ann&newPassword=1234567", http.StatusBadRequest, "at least 8 characters"},
			{http.MethodPut, "username=admin&newPassword=the-second", http.StatusForbidden, "oldPassword"},
			{http.MethodPut, "username=admin&newPassword=the-second&oldPassword=the-first", http.StatusOK, ""},
		} {
			status, text := request(t, m, step.method, "/nacos/v1/auth/users?"+step.query, admin)
			if status != step.status || !strings.Contains(text, step.says) {
				t.Errorf("%s %s: %d %s", step.method, step.query, status, text)
			}
		}
	})
}

func TestShortFirstPassword_OutlastsAHigherMinimum(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		accounts := withFirstPassword(t, "short")
		minimum := 1
		c := cluster.Start(t, 1, func(o *server.Options) {
			accounts(o)
			o.AuthMinPasswordLength = minimum
		})
		m := c.Members()[0]
		c.Until("the accounts", func() bool { return m.Node.State().Accounts().Key != "" })
		m.Stop()
		minimum = 8
		m.Start()
		c.WaitReady()
		if status, text, _ := login(m, "127.0.0.1", "admin", "short"); status != http.StatusOK {
			t.Errorf("the present password: %d %s", status, text)
		}
	})
}
