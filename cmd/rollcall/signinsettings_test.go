package main

import "testing"

func TestSettings_OfSignIn(t *testing.T) {
	const ldap = "auth: true\nldap-url: ldaps://a\nldap-user-base: dc=a\nldap-group-base: dc=a\n"
	for name, c := range map[string]checkCase{
		"roles in the file": {file: ldap + "ldap-roles:\n  cn=a,dc=a: [x, y]\n  007: z, w\n",
			says: []string{`ldap-roles {"007":["z","w"],"cn=a,dc=a":["x","y"]} rc.yaml: line 5`}},
		"a variable wins": {file: ldap + "ldap-roles: {a: x}\n", env: map[string]string{"ROLLCALL_LDAP_ROLES": "{b: [y]}"},
			says: []string{`ldap-roles {"b":["y"]} ROLLCALL_LDAP_ROLES`}},
		"an empty variable": {file: ldap, env: map[string]string{"ROLLCALL_LDAP_ROLES": ""}},
		"a DN in braces":    {file: ldap + "ldap-roles: {cn=a,dc=a: x}\n", code: 2, says: []string{`line 5: group "cn=a": has no role; in braces, a DN needs quotes`}},
		"a list":            {file: ldap + "ldap-roles: [a=x]\n", code: 2, says: []string{"line 5: must map each group"}},
		"a missing secret":  {file: ldap + "ldap-bind-dn: cn=a\nldap-bind-password-file: none\n", code: 1, says: []string{"--ldap-bind-password-file"}},
		"mistyped roles": {file: ldap + "ldap-roles:\n  a: dev，ops\n  b: role_admin\n  cn=c，dc=a: x\n",
			says: []string{"if that is a list, write [dev, ops]", `the ordinary role "role_admin"`, "full-width comma"}},
		"no way back":        {file: "oidc-issuer: https://a\noidc-client-id: a\n", code: 2, says: []string{"--external-url: is needed"}},
		"the console's URL":  {file: "external-url: https://a/ui/\n", code: 2, says: []string{"leave out /ui"}},
		"roles of no source": {file: "oidc-roles: {a: x}\n", code: 2, says: []string{"--oidc-issuer: is missing"}},
	} {
		t.Run(name, func(t *testing.T) { c.run(t) })
	}
}
