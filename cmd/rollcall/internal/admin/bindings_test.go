package admin

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestBindings_WarnOfAMisspeltAdministratorRole(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, nil)
		s.Stdin = "a password for tests\n"
		s.Must("accounts create ann")
		for _, c := range []struct{ line, warning string }{
			{"bind ann ROLE_admin", "rollcall accounts bind ann ROLE_ADMIN"},
			{"bind ann role-admin -o json", "rollcall accounts bind ann ROLE_ADMIN"},
			{"bind ann ROLE_ADMIN", ""},
			{"bind ann admin", ""},
			{"unbind ann ROLE_admin", ""}, // which corrects the slip
		} {
			if r := s.Exec("accounts " + c.line); r.Code != cli.ExitOK || (r.Stderr == "") != (c.warning == "") || !strings.Contains(r.Stderr, c.warning) {
				s.T.Errorf("%s: %+v", c.line, r)
			}
		}
		s.Fails("accounts unbind ann ROLE_admin", cli.ExitNotFound, "rollcall accounts unbind ann ROLE_ADMIN")
	})
}

func TestGrant_NamesBindForAnUnknownRole(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, nil)
		s.Fails("accounts grant leads public:*:config/* rw", cli.ExitUsage, "rollcall accounts bind USER leads")
	})
}

func TestCreate_BindsARole(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, nil)
		s.Stdin = "a password for tests\n"
		s.Must("accounts create orders shop")
		if roles := s.Must("accounts roles"); !strings.Contains(roles, "shop") || !strings.Contains(roles, "orders") {
			t.Errorf("roles:\n%s", roles)
		}
		s.Stdin = "a password for tests\n"
		s.Fails("accounts create orders leads", cli.ExitFailure, "rollcall accounts bind orders leads")
	})
}

func TestCreate_WritesNothingForABadRole(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, nil)
		const password = "S3cret-of-ann"
		for role, cause := range map[string]string{password: "ROLE is the same as the password", strings.Repeat("x", 2000): "role"} {
			s.Stdin = password + "\n"
			r := s.Exec("accounts create ann " + role)
			if r.Code != cli.ExitUsage || !strings.Contains(r.Stderr, cause) || strings.Contains(r.Stdout+r.Stderr, password) {
				t.Errorf("role %.20s: %+v", role, r)
			}
			if users := s.Must("accounts"); strings.Contains(users, "ann") {
				t.Fatalf("users:\n%s", users)
			}
		}
	})
}

func TestCreate_SaysWhatIsLeftWhenTheBindingFails(t *testing.T) {
	noLeader := func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error":{"code":"`+apiv1.CodeNoLeader+`"}}`, http.StatusServiceUnavailable)
	}
	for name, c := range map[string]struct {
		answer http.HandlerFunc
		code   int
		state  string
	}{
		"no leader": {noLeader, cli.ExitFailure, "has no role"},
		"no answer": {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, cli.ExitUnknown, "may lack the role"},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s, nodes := clitest.Live(t, Commands, nil)
				relay := clitest.Relay(&url.URL{Scheme: "http", Host: strings.TrimPrefix(nodes.Members()[0].HTTP, "http://")})
				relay.Transport = memnet.Client().Transport
				routes := http.NewServeMux()
				routes.Handle("/", relay)
				routes.Handle("PUT /api/v1/role", c.answer)
				proxy := memnet.NewServer(routes)
				defer proxy.Close()

				s.Stdin = "a password for tests\n"
				r := s.Exec("accounts create ann shop --addr " + proxy.Listener.Addr().String())
				if r.Code != c.code || !strings.Contains(r.Stderr, c.state) || !strings.Contains(r.Stderr, "rollcall accounts bind ann shop") {
					t.Errorf("%+v", r)
				}
			})
		})
	}
}

func TestGrant_TakesSeveralPermissions(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, nil)
		s.Stdin = "a password for tests\n"
		s.Must("accounts create orders shop")
		s.Fails("accounts grant shop prod:*:naming/* rw prod:*:config/*", cli.ExitUsage, "grant needs r|w")
		s.Fails("accounts grant shop prod:*:naming/* rw prod:*:config/* r -o json", cli.ExitUsage, "one permission at a time")
		s.Must("accounts grant shop public:*:naming/* rw public:*:config/* r")
		roles := s.Must("accounts roles")
		if !strings.Contains(roles, "public:*:naming/*=rw") || !strings.Contains(roles, "public:*:config/*=r") || strings.Contains(roles, "prod") {
			t.Errorf("roles:\n%s", roles)
		}
	})
}
