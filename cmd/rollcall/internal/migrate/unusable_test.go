package migrate

import (
	"strings"
	"testing"
)

func TestImport_LeavesOutPermissionsThatCanNeverMatch(t *testing.T) {
	theirs, ours, sh := startGuarded(t)
	theirs.must("POST", "/console/namespaces?customNamespaceId=n7&namespaceName=Testing")
	ours.must("POST", "/auth/users?username=ann&password=mine")
	ours.must("POST", "/auth/roles?role=held&username=ann")
	ours.must("POST", "/auth/permissions?role=held&resource=dev&action=r")
	var nacos listedAccounts
	rows := append(shopRows(), "permissions sellers prod rw", "permissions sellers Testing:*:* r", "roles shop held", "permissions held dev r")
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
}
