package manifest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestPlan_PeopleWhoSignInElsewhere(t *testing.T) {
	both, neither := apiv1.SignIn{LDAP: true, OIDC: true}, apiv1.SignIn{}
	ann := user{Name: "LDAP_ann", Source: "ldap", Roles: []string{"shop"}}
	eve := user{Name: "OIDC_eve", Source: "oidc", Subject: "7", Roles: []string{"shop"}}
	l := &live{manifest: manifest{Users: []user{ann, eve}}, people: []user{ann, eve, {Name: "LDAP_joe", Source: "ldap"}}}
	l.Users = append(l.Users, user{Name: "LDAP_Imported", passwordless: true})
	l.admins = []string{"LDAP_local", "OIDC_local"} // so that pruning leaves them
	l.Users = append(l.Users, user{Name: "LDAP_local"}, user{Name: "OIDC_local"})
	const present = "{name: LDAP_imported}, {name: LDAP_ann, roles: [shop]}, {name: OIDC_eve, roles: [shop]}, "
	for _, tc := range []struct {
		users  string
		signIn apiv1.SignIn
		want   string
	}{
		{present, both, ""},
		{present, neither, ""},
		{"{name: LDAP_Imported}, {name: LDAP_Ann, roles: [shop]}, {name: OIDC_other, source: oidc, subject: '7', roles: [shop]}", both, ""},
		{"{name: LDAP_Imported}", both, "DELETE role?role=shop&user=OIDC_eve; DELETE role?role=shop&user=LDAP_ann; "},
		{present + "{name: LDAP_joe, roles: [a]}", both, "PUT role?role=a&user=LDAP_joe; "},
		{present + "{name: LDAP_bob, roles: [a]}", both, "PUT role?role=a&user=LDAP_bob; "},
		{present + "{name: LDAP_bob, source: ldap, roles: [a]}", neither, "POST users/import?; PUT role?role=a&user=LDAP_bob; "},
		{present + "{name: OIDC_bob, source: oidc, subject: '8', roles: [a]}", both, "PUT role?role=a&subject=8&user=OIDC_bob; "},
		{"{name: LDAP_local, source: ldap, roles: [a]}", both, "error: is a local account"},
		{"{name: OIDC_local, source: oidc, roles: [a]}", both, "error: is a local account"},
		{"{name: LDAP_Imported, source: ldap}, {name: LDAP_ann, roles: [shop]}, {name: OIDC_eve, roles: [shop]}", both, ""},
		{"{name: OIDC_bob, source: oidc, subject: '8'}", neither, "error: docs/oidc.md"},
		{"{name: OIDC_bob}", both, "error: needs source: oidc and its subject"},
		{"{name: OIDC_eve, source: oidc, subject: '8'}", both, "error: another subject"},
		{"{name: LDAP_bob}, {name: LDAP_Bob}", both, "error: the same person"},
		{"{name: bob, source: ldap}", both, "error: must begin with LDAP_"},
		{"{name: bob, source: saml}", both, "error: must be ldap or oidc"},
		{"{name: OIDC_bob, subject: '8'}", both, "error: needs source: oidc"},
	} {
		want, err := parse([]byte("apiVersion: rollcall/v1\nusers: [" + strings.TrimSuffix(tc.users, ", ") + "]"))
		if err != nil {
			t.Fatal(err)
		}
		if err = want.normalize(""); err == nil {
			err = want.identifyPeople(l, tc.signIn)
		}
		if text, fails := strings.CutPrefix(tc.want, "error: "); fails || err != nil {
			if !fails || err == nil || !strings.Contains(err.Error(), text) || !strings.HasPrefix(err.Error(), "line 2: users[") {
				t.Errorf("%s: %v", tc.users, err)
			}
			continue
		}
		got := ""
		for _, c := range plan(want, l, true) {
			got += fmt.Sprintf("%s %s?%s; ", c.request.Method, strings.TrimPrefix(c.request.Path, apiv1.Prefix+"/"), c.request.Query.Encode())
		}
		if got != tc.want {
			t.Errorf("%s: %s", tc.users, got)
		}
	}
}
