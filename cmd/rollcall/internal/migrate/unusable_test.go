package migrate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestImport_LeavesOutPermissionsThatCanNeverMatch(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		theirs.must("POST", "/console/namespaces?customNamespaceId=n7&namespaceName=Testing")
		ours.must("POST", "/auth/users?username=ann&password=my-own-secret")
		ours.must("POST", "/auth/roles?role=held&username=ann")
		ours.must("POST", "/auth/permissions?role=held&resource=dev&action=r")
		var nacos listedAccounts
		rows := append(shopRows(), "permissions sellers prod rw", "permissions sellers Testing r", "roles shop held", "permissions held dev r")
		nacos.set(rows...)
		source := nacos.before(theirs)
		if out := sh.Must("import --accounts " + source); strings.Count(out, "is not copied: it can never match") != 2 || !strings.Contains(out, "the id n7") {
			t.Error(out)
		}
		if v := verdictOf(sh, source); !v.Safe || !ours.as("shop", "old").may(readProd) {
			t.Errorf("%+v", v)
		}
		nacos.set(append(rows, "permissions sellers *:naming/a:b r")...)
		sh.Fails("import --accounts "+source, 1, "role/sellers")
	})
}

func TestSwitchOff_APermissionForADisplayNameBlocks(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		theirs.must("POST", "/console/namespaces?customNamespaceId=n7&namespaceName=dev")
		var nacos listedAccounts
		nacos.set(append(shopRows(), "permissions sellers dev:*:* rw")...)
		source := nacos.before(theirs)
		sh.Fails("import --configs --accounts "+source, 1, "role/sellers")
		f := verdictOf(sh, source).Findings.blocking()
		if len(f) != 1 || !strings.Contains(f[0].Remedy, "--keep") || !strings.Contains(f[0].Remedy, "create the namespace") {
			t.Fatalf("%+v", f)
		}

		dump := filepath.Join(t.TempDir(), "nacos.sql")
		rows := "INSERT INTO users (username, password, enabled) VALUES ('joe','" + hashOf("x") + "',1);\n" +
			"INSERT INTO roles (username, role) VALUES ('joe','testers');\n" +
			"INSERT INTO permissions (role, resource, action) VALUES ('testers','dev:*:*','r');\n"
		if err := os.WriteFile(dump, []byte(rows), 0o600); err != nil {
			t.Fatal(err)
		}
		sh.Fails("import --accounts "+dump, 1, "role/testers")
		sh.Must("import --keep role/testers " + dump)
		if r := sh.Exec("import --accounts " + dump); strings.Contains(r.Stderr, "role/testers") || !strings.Contains(r.Stdout, "settled with --keep") {
			t.Errorf("%+v", r)
		}
		ours.must("DELETE", "/auth/users?username=joe")

		ours.must("POST", "/console/namespaces?customNamespaceId=dev&namespaceName=apps")
		sh.Must("import --take role/sellers " + source)
		if v := verdictOf(sh, source); !v.Safe {
			t.Errorf("%+v", v)
		}
	})
}
