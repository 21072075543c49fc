package admin

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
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
		s.Fails("accounts create ann "+strings.Repeat("x", 2000), cli.ExitUsage, "rollcall accounts bind ann ROLE")
	})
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
