package migrate

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestCompare_OnTheNodeOfADefaultClusterBlocksForMissingAccounts(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		var listed listedAccounts
		listed.set("users ann " + hashOf("ann-secret"))
		sh, source := ours.shell(t), listed.before(theirs)
		if r := sh.Exec("compare " + source); r.Code != cli.ExitDiffers || !strings.Contains(r.Stdout, "user/ann") {
			t.Errorf("applications on other machines cannot log in: %+v", r)
		}
		if printed := sh.Must("import --accounts " + source); strings.Contains(printed, "off in rollcall") {
			t.Errorf("accounts have an effect: %s", printed)
		}
		sh.Must("compare " + source)
	})
}

func TestImport_IntoAnOpenClusterLeavesOnlyAdministrationToALogin(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t, clitest.WithAdmin(t, clitest.Open), func(o *server.Options) { o.AwaitConfigImport = true })
		theirs.publish("a", "1")
		var listed listedAccounts
		listed.set("users ann " + hashOf("ann-secret"))
		sh, source := ours.shell(t), listed.before(theirs)

		sh.Fails("import --configs --accounts "+source, cli.ExitDenied, "rollcall login")
		if got := ours.contents("a"); !strings.Contains(got, "not been imported") {
			t.Errorf("a refused import has written %q", got)
		}
		sh.Fails("import --configs=false "+source, cli.ExitOK, "Leaving out the names of 1 user")
		sh.Fails("import --configs "+source, cli.ExitFailure, "still waits, because only an administrator")
		if got := ours.contents("a"); got != "1" {
			t.Errorf("clients get %q", got)
		}
		sh.Fails("compare --configs "+source, cli.ExitOK, "Accounts are not compared")
		if r := sh.Exec("compare --switch-off " + source); r.Code != cli.ExitDiffers || !strings.Contains(r.Stdout, "still waits for an import") {
			t.Errorf("the wait must block: %+v", r)
		}

		t.Setenv(cli.EnvPassword, clitest.AdminPassword)
		sh.Fails("import --configs --accounts --user admin "+source, cli.ExitOK, "now serves configurations as usual")
	})
}
