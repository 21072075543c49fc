package clitest_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/server"
)

func openWithAdmin(o *server.Options) {
	prepareAccounts(o)
	clitest.Open(o)
}

func TestDoctor_NamesUnpreparedClientsInOneLineUntilAccountsAreMade(t *testing.T) {
	onFirstDay(t, openWithAdmin, func(d *firstDay) {
		for i := 1; i <= 20; i++ {
			d.send(fmt.Sprint("127.0.2.", i), "POST", "/v1/ns/instance", fmt.Sprintf("serviceName=orders&ip=127.0.2.%d&port=80&app=shop", i), 200)
		}
		d.prints("doctor", 0, `clients +- +ok +.*--auth would refuse them: shop at 127.0.2.1, .*127.0.2.20, .*127.0.2.9\n`, "!would not be allowed")
		d.prints("problems", 0, "No problems found", "!127.0.2.")
		d.as("admin")
		d.prints("doctor", 0, "--auth would refuse them", "!would not be allowed")
		d.account("reader", "public:*:naming/* r")
		report := d.Must("doctor")
		if n := len(regexp.MustCompile(`warn +in public, shop at \S+ would not be allowed to register orders`).FindAllString(report, -1)); n != 20 {
			t.Errorf("%d of 20 clients have their own line:\n%s", n, report)
		}
	})
}

func TestDoctor_ChecksPasswordsAndPermissionsInTheDefaultMode(t *testing.T) {
	lax := func(o *server.Options) { o.AuthStrictPasswordChange = o.NodeID != "n3" }
	onFirstDay(t, lax, func(d *firstDay) {
		d.account("ann", "public:*:config/* rd")
		unusable := account.Permission{Role: "ann", Resource: "public:*:orders", Action: "r"}
		if _, err := d.Leader().Node.Raft().Propose(d.T.Context(), command.PermissionAdd{Permission: unusable}); err != nil {
			t.Fatal(err)
		}
		d.prints("doctor", 0, `passwords +n3 +warn +--auth-strict-password-change is false`, `permissions +- +warn +"public:\*:orders"`)
	})
}

func TestOpenCluster_NeedsALoginFromElsewhereOnlyForAdministration(t *testing.T) {
	onFirstDay(t, openWithAdmin, func(d *firstDay) {
		d.write("plain.yaml", "apiVersion: rollcall/v1\nnamespaces: [{id: shop}]\nservices: [{namespace: shop, service: orders}]\n")
		for _, line := range []string{"apply -f plain.yaml", "diff -f plain.yaml", "namespaces set old --name Old", "configs set orders.yaml -f content",
			"configs", "configs hold", "quotas", "switches", "services -A", "problems", "status"} {
			d.Must(line)
		}
		d.send("127.0.2.1", "POST", "/v1/ns/instance", "serviceName=pay&ip=127.0.2.1&port=80", 200)
		d.send("127.0.2.2", "POST", "/v1/ns/instance", "serviceName=pay&ip=127.0.2.2&port=80", 200)
		d.Must("drain pay 127.0.2.1:80")
		time.Sleep(time.Second)
		d.prints("export", 0, "orders", "quotas: ", "You are not logged in: the export has no accounts", "!users:")

		const more = "apiVersion: rollcall/v1\nnamespaces: [{id: shop}, {id: fresh}]\n"
		for name, rest := range map[string]string{
			"quota":    "quotas: [{namespace: fresh, services: 5}]",
			"fallback": "fallbacks: [{namespace: fresh, sources: [shop]}]",
			"user":     "users: [{name: ann}]",
			"prune":    "",
		} {
			d.write(name, more+rest)
			line := "apply --yes -f " + name
			if name == "prune" {
				line += " --prune"
			}
			d.Fails(line, cli.ExitDenied, "rollcall login --user admin")
			d.Fails(line+" --dry-run", cli.ExitDenied, "rollcall login --user admin")
		}
		d.write("no-accounts", "apiVersion: rollcall/v1\nusers: []\npermissions: []\n") // as 1.4.0 exports an open cluster
		d.Must("diff -f no-accounts")
		d.Must("apply -f no-accounts")
		d.Fails("namespaces set fresh --name Fresh --fallback shop --yes", cli.ExitDenied, "only an administrator may change a fallback")
		if strings.Contains(d.Must("namespaces"), "fresh") {
			t.Error("a refused command has changed something")
		}
		r := d.Exec("configs delete orders.yaml --purge --yes")
		if r.Code != cli.ExitDenied || strings.Count(r.Stderr, "rollcall login") != 1 {
			t.Errorf("a purge must be refused, with one advice: %+v", r)
		}
		d.as("admin")
		d.Must("apply -f quota")
	})
}
