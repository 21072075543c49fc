package server

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

func TestWideRoles_AreThoseThatCoverBothKinds(t *testing.T) {
	for _, resource := range []string{"*", "prod*", "prod:*", "prod:*:*", "prod:g:*", "prod:*:naming/*", "*:naming/a", "prod:*:config/*", "prod:*:ai/*", "prod:g:naming/a"} {
		service := auth.Resource{Namespace: "prod", Group: "g", Service: "a"}
		both := auth.Covers(resource, service) && auth.Covers(resource, auth.Config("prod", "g", "a"))
		if listed := wideRolesOf([]account.Permission{{Role: "r", Resource: resource}}); (len(listed) == 1) != both {
			t.Errorf("%s: listed %v, but covering both kinds is %t", resource, listed, both)
		}
	}
}
