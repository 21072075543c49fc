package migrate

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// bridgeOnce starts a bridge, stops it after its copy, and returns what that has printed.
func bridgeOnce(sh *clitest.Shell, flags string) string {
	bridge := sh.Start("import --follow " + flags)
	bridge.Await("unconfirmed")
	return bridge.Interrupt().Stdout
}

func TestFollow_ARestartLeavesOutWhatWasDeletedInRollcall(t *testing.T) {
	for name, c := range map[string]struct {
		flags    string
		auditLog string
	}{
		"by the record":    {"--configs ", "off"},
		"by the audit log": {"", ""},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				theirs, ours := startPair(t, func(o *server.Options) { o.Audit.Path = c.auditLog })
				theirs.must("POST", "/console/namespaces?customNamespaceId=prod&namespaceName=Production")
				theirs.must("POST", "/ns/service?serviceName=old&protectThreshold=0.25")
				theirs.must("PUT", "/ns/cluster?serviceName=old&clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true"+
					"&healthChecker="+url.QueryEscape(`{"type":"NONE"}`))
				theirs.instance("POST", "old", "127.0.0.2", "&ephemeral=false")
				theirs.instance("POST", "db", "127.0.0.3", "&ephemeral=false")
				theirs.publish("gone", "1")
				var nacos listedAccounts
				nacos.set(shopRows()...)
				sh, flags := ours.shell(t), c.flags+nacos.before(theirs)+fast
				bridgeOnce(sh, flags)

				ours.must("DELETE", "/console/namespaces?namespaceId=prod")
				ours.instance("DELETE", "old", "127.0.0.2", "&ephemeral=false")
				ours.must("DELETE", "/ns/service?serviceName=old")
				ours.instance("DELETE", "db", "127.0.0.3", "&ephemeral=false")
				ours.must("DELETE", "/auth/users?username=shop")
				ours.unpublish("gone")
				theirs.instance("POST", "db", "127.0.0.4", "&ephemeral=false")

				copied, kept, _ := strings.Cut(bridgeOnce(sh, flags), "Kept as they are")
				if !strings.Contains(copied, "127.0.0.4") || !strings.Contains(kept, "127.0.0.3") || !strings.Contains(kept, "Imported 1 item ") {
					t.Errorf("want only the new instance copied, and the deleted one named:\n%s\n%s", copied, kept)
				}
				if again := bridgeOnce(sh, flags); !strings.Contains(again, "Imported 0 items") || ours.contents("gone") != "-" {
					t.Errorf("the next restart:\n%s", again)
				}
				if out := sh.Must("import " + flags); !strings.Contains(out, "Imported 6 items") {
					t.Errorf("an import without --follow must add what is missing:\n%s", out)
				}
			})
		})
	}
}

func TestFollow_WithoutRecordsARestartMakesNobodyAnAdministratorAgain(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, node, sh := startGuardedNode(t)
		var nacos listedAccounts
		nacos.set("users boss "+hashOf("old"), "roles boss ROLE_ADMIN")
		flags := "--accounts --admin boss " + nacos.before(theirs) + fast
		bridgeOnce(sh, flags)
		if !ours.as("boss", "old").may(administer) {
			t.Fatal("the copy has made no administrator")
		}
		if _, err := node.Node.Raft().Propose(t.Context(), command.AdminSet{User: "boss"}); err != nil {
			t.Fatal(err)
		}
		if out := bridgeOnce(sh, flags); ours.as("boss", "old").may(administer) {
			t.Error(out)
		}
		theirs.publish("a", "1")
		sh.Must("import --configs " + nacos.before(theirs)) // which begins the records
		if out := bridgeOnce(sh, flags); ours.as("boss", "old").may(administer) {
			t.Error("with a later record:", out)
		}
	})
}

func TestFollow_GivesADirectoryUserItsRolesAfterAnImportOfNames(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, node, sh := startGuardedNode(t)
		var nacos listedAccounts
		nacos.set(append(shopRows(), "users LDAP_eve "+hashOf("x"), "roles LDAP_eve sellers")...)
		source := nacos.before(theirs) + " --addr " + ours.front(withDirectory)
		theirs.publish("a", "1")
		sh.Must("import --configs " + source)
		if out := bridgeOnce(sh, "--accounts "+source+fast); !node.Node.State().Accounts().Has("LDAP_eve", "sellers") {
			t.Error(out)
		}
	})
}

func TestFollow_WithoutRecordsARestartGivesADirectoryUserNoRoleBack(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, node, sh := startGuardedNode(t)
		var nacos listedAccounts
		nacos.set(append(shopRows(), "users LDAP_eve "+hashOf("x"), "roles LDAP_eve sellers")...)
		flags := "--accounts " + nacos.before(theirs) + " --addr " + ours.front(withDirectory) + fast
		if out := bridgeOnce(sh, flags); !node.Node.State().Accounts().Has("LDAP_eve", "sellers") {
			t.Fatal(out)
		}
		ours.must("DELETE", "/auth/roles?role=sellers&username=LDAP_eve")
		if out := bridgeOnce(sh, flags); node.Node.State().Accounts().Has("LDAP_eve", "sellers") {
			t.Error(out)
		}
	})
}

func TestFollow_ARestartCompletesAccountsAndRestoresNoAccess(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, node, sh := startGuardedNode(t)
		var nacos listedAccounts
		nacos.set(append(shopRows(), "users boss "+hashOf("old"), "roles boss ROLE_ADMIN",
			"users weak "+hashOf("nacos"), "roles weak sellers", "users zoe "+hashOf("old"))...)
		flags := "--configs --accounts --admin boss " + nacos.before(theirs) + fast
		refusing := ours.front(func(w http.ResponseWriter, r *http.Request) bool {
			refused := r.Method == http.MethodPut && r.URL.Query().Get("role") == "sellers"
			if refused {
				http.Error(w, `{"error":{"code":"unauthenticated","message":"token expired"}}`, http.StatusUnauthorized)
			}
			return refused
		})
		theirs.publish("a", "1")
		sh.Must("import --configs -n public " + nacos.before(theirs)) // so that the failed copy is recorded
		if r := sh.Exec("import --follow --addr " + refusing + " " + flags); !strings.Contains(r.Stderr, "run the import again") {
			t.Fatalf("%+v", r)
		}
		bridgeOnce(sh, flags)
		if !ours.as("shop", "old").may(readProd) || !ours.as("boss", "old").may(administer) || ours.as("zoe", "old").token == "" {
			t.Fatal("the restart has not completed the interrupted copy")
		}

		ours.must("DELETE", "/auth/users?username=zoe")
		ours.must("DELETE", "/auth/roles?role=sellers&username=weak")
		if _, err := node.Node.Raft().Propose(t.Context(), command.AdminSet{User: "boss"}); err != nil {
			t.Fatal(err)
		}
		if out := bridgeOnce(sh, flags); !strings.Contains(out, "Imported 0 items") {
			t.Error(out)
		}
	})
}
