package accountsync

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

func TestPlan_ARoleThatGroupsGiveIsInUse(t *testing.T) {
	source := NewSource(Rows{
		Users:       []account.User{{Name: "LDAP_eve", Hash: theirHash}},
		Bindings:    []account.RoleBinding{{Role: "dev", User: "LDAP_eve"}},
		Permissions: []account.Permission{{Role: "dev", Resource: "prod:*:*", Action: "rw"}},
	}, Version{Major: 3})
	eve := apiv1.User{Name: "LDAP_eve", Source: apiv1.SourceLDAP, NoPassword: true}
	grants := func(s Step) bool { return s.Kind == KindPermission }
	for _, role := range []apiv1.Role{{Name: "dev", Groups: []string{"developers"}}, {Name: "dev", GroupUsers: []string{eve.Name}}} {
		to := newTarget([]apiv1.User{eve}, nil, []apiv1.Role{role})
		if steps := Plan(source, to, Choices{}); slices.ContainsFunc(steps, grants) {
			t.Errorf("%+v gets permissions unasked", role)
		}
		if found := Compare(source, to, never); !slices.ContainsFunc(found, func(f Finding) bool { return f.Kind == KindRole && f.Remedy == remedySettle }) {
			t.Errorf("%+v is not named: %v", role, found)
		}
		if steps := Plan(source, to, Choices{Take: map[string]bool{"role/dev": true}}); !slices.ContainsFunc(steps, grants) {
			t.Errorf("%+v gets no permissions with --take", role)
		}
	}
}
