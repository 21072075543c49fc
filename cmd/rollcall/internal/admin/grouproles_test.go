package admin

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestAccounts_RolesFromGroups(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		ann := account.Person{User: "LDAP_ann", Issuer: account.IssuerLDAP, Subject: "ann", Stamp: "stamp", Roles: []string{"shop"}}
		if _, err := c.Leader().Node.Raft().Propose(t.Context(), command.PersonSet{Person: ann}); err != nil {
			t.Fatal(err)
		}
		s.Must("accounts bind LDAP_ann ops")
		for line, want := range map[string]string{
			"accounts":       "USER ADMIN ROLES SOURCE GROUP ROLES LDAP_ann no ops ldap shop admin yes ROLE_ADMIN local -",
			"accounts roles": "ROLE USERS PERMISSIONS GROUP USERS GROUPS ROLE_ADMIN admin - - - ops LDAP_ann - - - shop - - LDAP_ann -",
		} {
			if r := s.Exec(line); strings.Join(strings.Fields(r.Stdout), " ") != want || r.Stderr != "" {
				t.Errorf("%s: %+v", line, r)
			}
		}
		s.Must("accounts unbind LDAP_ann ops")
		s.Fails("accounts unbind LDAP_ann shop", cli.ExitUsage, "keeps that role through a group")
	})
}
