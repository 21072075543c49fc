package migrate

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// withDirectory makes a node look as if it had a directory that knows every name.
func withDirectory(w http.ResponseWriter, r *http.Request) bool {
	return responding("/sign-in", http.StatusOK, `{"ldap":true}`)(w, r) || responding("/sign-in/roles", http.StatusOK, `{"source":"ldap"}`)(w, r)
}

func TestSwitchOff_DirectoryUsersBlockUntilTheyAreFound(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		var nacos listedAccounts
		nacos.set(append(shopRows(), "users LDAP_eve "+hashOf("x"), "roles LDAP_eve sellers")...)
		source := nacos.before(theirs)
		through := func(first interceptor) string {
			return source + " --timeout 2s --addr " + ours.front(func(w http.ResponseWriter, r *http.Request) bool { return first(w, r) || withDirectory(w, r) })
		}
		sh.Must("import --configs --accounts " + through(withDirectory))
		left := through(responding("/sign-in/roles", http.StatusNotFound, `{"error":{"code":"not_found","message":"no entry"}}`))
		down := through(responding("/sign-in/roles", http.StatusServiceUnavailable, `{"error":{"code":"unavailable","message":"down"}}`))
		for want, target := range map[string]string{"does not have": left, "not checked": down} {
			if f := detailsOf(verdictOf(sh, target).Findings.blocking()); !strings.Contains(f, want) {
				t.Errorf("no %q in %q", want, f)
			}
		}
		sh.Must("import --keep user/LDAP_eve " + left)
		if v := verdictOf(sh, left); !v.Safe {
			t.Errorf("%+v", v)
		}
	})
}

func detailsOf(all findings) (text string) {
	for _, f := range all {
		text += f.Name + ": " + f.Detail + "\n"
	}
	return text
}

func TestSwitchOff_DirectoryUsersBlockOnlyWithoutLDAP(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		var nacos listedAccounts
		nacos.set(append(shopRows(), "users LDAP_Eve "+hashOf("x"), "roles LDAP_Eve sellers")...)
		source := nacos.before(theirs)
		if r := sh.Exec("import --configs --accounts " + source); r.Code != 1 || !strings.Contains(r.Stdout, "docs/ldap.md") {
			t.Errorf("%+v", r)
		}
		source += " --addr " + ours.front(withDirectory)
		sh.Must("import --accounts " + source)
		if v := verdictOf(sh, source); !v.Safe || len(v.Findings) != 0 {
			t.Errorf("%+v", v)
		}
		nacos.set(shopRows()...)
		if f := verdictOf(sh, source).Findings.blocking(); len(f) != 1 || !strings.Contains(f[0].Detail, "deleted in Nacos") {
			t.Errorf("%+v", f)
		}
	})
}

func TestImport_CompletesPeopleWhoSignedInBefore(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, node, sh := startGuardedNode(t)
		for name, roles := range map[string][]string{"eve": {account.RoleAdmin, "sellers"}, "joe": {"others"}} {
			person := account.Person{User: "LDAP_" + name, Issuer: account.IssuerLDAP, Subject: name, Stamp: "stamp", Roles: roles}
			if _, err := node.Node.Raft().Propose(t.Context(), command.PersonSet{Person: person}); err != nil {
				t.Fatal(err)
			}
		}
		var nacos listedAccounts
		nacos.set("users LDAP_Eve "+hashOf("x"), "roles LDAP_Eve sellers", "roles LDAP_Eve buyers", "permissions sellers prod:*:* r")
		source := nacos.before(theirs) + " --addr " + ours.front(withDirectory)
		sh.Must("import " + source)
		sh.Fails("import --accounts "+source, 1, "role/sellers") // which a group gives
		sh.Must("import --take role/sellers " + source)
		a := node.Node.State().Accounts()
		if len(a.Users) != 3 || !a.Has("LDAP_eve", "buyers") || a.Has("LDAP_eve", "sellers") || len(a.PermissionsOf("sellers")) != 1 {
			t.Errorf("eve must get only the role that no group gives: %+v, %+v", a.Bindings, a.Permissions)
		}
		if v := verdictOf(sh, source); !v.Safe || len(v.Findings) != 0 {
			t.Errorf("%+v", v)
		}
	})
}
