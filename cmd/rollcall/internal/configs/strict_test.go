package configs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const setForAll = "configs set orders.yaml -f $DIR/next --strict --wait"

var java = sdkmodel.Options{SDK: sdkmodel.Java}

func TestStrict_ALeftoverBetaStopsAFormalChange(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(4, java)
		f.write("trial", "v: 9", "old/orders.yaml", "v: 1", "new/orders.yaml", "v: 2")
		f.set("orders.yaml", "v: 0")
		older := f.set("orders.yaml", "v: 1") - 1
		f.Must("configs set orders.yaml -f $DIR/trial --gray-share 50% --strict --wait")
		canaries := f.holders("v: 9", 2)
		f.Must("configs apply $DIR/old --strict --yes --wait") // no formal change is hidden
		const apply = "configs apply $DIR/new --strict --yes --wait"
		approve := "configs approve --strict --yes " + f.draft("configs set orders.yaml -f $DIR/next")
		f.T.Setenv("EDITOR", "cp "+f.Dir+"/next")
		f.T.Setenv("TMPDIR", f.Dir) // an edit that stops keeps its file
		for _, line := range []string{
			setForAll, setForAll + " --dry-run", apply, approve, "configs edit orders.yaml --strict", fmt.Sprint("configs rollback orders.yaml --strict ", older),
		} {
			f.unchanged(line, cli.ExitDiffers, "--allow leftover-beta", "--gray beta", canaries[0], canaries[1])
		}
		f.prints(approve+" --wait --allow leftover-beta", 0, canaries[0], canaries[1])
		f.holders("v: 2", 2)
		f.unchanged(apply, cli.ExitDiffers, "--allow leftover-beta")
		f.prints("configs set orders.yaml -f $DIR/next --wait", cli.ExitDiffers, canaries[0], canaries[1])

		f.Must("configs delete orders.yaml --gray beta --yes")
		f.set("orders.yaml --gray-tag blue", "v: 8")
		f.Must(apply)
		f.holders("v: 2", 4)
	})
}

func TestStrict_TheTextOfLostCanariesIsNotPublishedForAll(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(3, java)
		f.Must(firstStep)
		canary := f.holders("v: 2", 1)[0]
		f.prints("configs listeners orders.yaml", 0, "beta", "cached by 1 listener")
		f.Must(setForAll + " --dry-run")
		f.kill(canary)
		time.Sleep(time.Second)
		f.prints("configs listeners orders.yaml", 0, "cached by 0 listeners", "Warning: the gray content beta has lost canaries", canary)
		if got := decoded[struct {
			Canaries map[string]apiv1.ConfigCanaries
		}](f.shell, "configs listeners orders.yaml"); got.Canaries["beta"].Lost != 1 {
			f.T.Errorf("canaries: %+v", got)
		}
		f.unchanged(setForAll, cli.ExitDiffers, canary+" does not listen any more", "--allow lost-canary")
		f.Must(setForAll + " --allow lost-canary")
		f.holders("v: 2", 2)
	})
}

func TestStrict_AnAddedAddressMustListen(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(6, java)
		f.Must(firstStep)
		id := f.draft("configs set orders.yaml -f $DIR/next --gray-share 50%")
		canary := f.holders("v: 2", 1)[0]
		rule := decoded[apiv1.ConfigDraftReview](f.shell, "configs drafts "+id).Changes[0].Gray.Rule
		added := slices.DeleteFunc(strings.Split(rule, ","), func(ip string) bool { return ip == canary })
		for i, ip := range added {
			f.kill(ip)
			f.start(fmt.Sprint("10.0.1.", i+1), java)
		}
		time.Sleep(time.Second)
		approve := "configs approve --strict --yes --wait " + id
		f.unchanged(approve, cli.ExitDiffers, "--allow absent-address", added[0], added[1])
		f.unchanged("configs set orders.yaml -f $DIR/next --strict --gray-ips 10.9.9.9,"+canary, cli.ExitDiffers, "10.9.9.9")
		f.unchanged(setForAll+" --gray-tag blue", cli.ExitDiffers, "--allow no-listener")
		f.prints(approve+" --allow absent-address", 0, added[0], added[1])
		f.holders("v: 2", 1)
	})
}

func TestStrict_ALargePlanHidesNoCanaryAndNoRefusedClient(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		f.startSome(3, java)
		f.Must(firstStep)
		canary := f.holders("v: 2", 1)[0]
		f.kill(canary)
		f.cluster.Link(f.nodes[0], f.nodes[2], cluster.Fault{Delay: 100 * time.Millisecond})
		time.Sleep(10 * time.Second)
		f.write("all/orders.yaml", "v: 2")
		for i := range 30 {
			f.write(fmt.Sprintf("all/a%d.yaml", i), "v: 1")
		}
		f.unchanged("configs apply $DIR/all --yes", cli.ExitDiffers, canary+" does not listen any more")
		f.write("all/orders.yaml", "v: corrected")
		f.prints("configs apply $DIR/all --strict --yes --wait", 0, "2 of 2 listeners up to date.")
		f.write("all/orders.yaml", "v: 3")
		f.refuse(f.hosts()[0])
		time.Sleep(10 * time.Second)
		f.unchanged("configs apply $DIR/all --strict --yes", cli.ExitDiffers, "--allow refused-client")
	})
}

func TestStrict_SaysWhatItCannotCheckForAWriter(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.addUser("writer")
		f.Must("accounts bind writer pipeline")
		f.Must("accounts grant pipeline public:*:config/* w")
		f.Must("accounts unbind writer shop --yes")
		f.unchanged(setForAll+" --user writer", cli.ExitDenied, "permission to read")
		f.prints("configs set orders.yaml -f $DIR/next --strict --user writer", 0, "--strict checks only the syntax")
	})
}

func TestStrict_NoOtherWayLeadsPastLostCanaries(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(4, java)
		wider := f.set("orders.yaml --gray-ips 10.0.0.1,10.0.0.2 --wait", "v: 2")
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 2")
		f.holders("v: 2", 1)
		f.kill("10.0.0.1")
		time.Sleep(time.Second)
		f.unchanged(fmt.Sprint("configs rollback orders.yaml --strict ", wider), cli.ExitDiffers, "--allow lost-canary")
		f.unchanged(setForAll+" --gray-ips 10.0.0.2", cli.ExitDiffers, "--allow lost-canary")
		f.unchanged(firstStep+" --allow lost-canary", cli.ExitDiffers, "no wider")
	})
}

func TestStrict_AnOutdatedBetaStopsAlsoWithANewAttribute(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(2, java)
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 9")
		f.prints("configs set orders.yaml -f $DIR/next --wait --allow leftover-beta", 0, "2 of 2 listeners up to date", "do not have the change")
		f.unchanged(setForAll+" --description build-2", cli.ExitDiffers, "--allow leftover-beta")
	})
}

func TestStrict_AnImportBringsItsOwnBeta(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(3, java)
		f.write("dump.sql", "INSERT INTO config_info (data_id, group_id, content) VALUES ('orders.yaml', 'DEFAULT_GROUP', 'v: 2');"+
			"INSERT INTO config_info_beta (data_id, group_id, content, beta_ips) VALUES ('orders.yaml', 'DEFAULT_GROUP', 'v: 3', '10.0.0.1');")
		const line = "configs import $DIR/dump.sql --overwrite --yes --strict"
		f.prints(line+" --wait", 0, "3 of 3 listeners up to date: 1 with a gray content")
		f.holders("v: 2", 2)
		f.set("orders.yaml", "v: 1")
		f.refuse("10.0.0.3")
		time.Sleep(10 * time.Second)
		f.unchanged(line, cli.ExitDiffers, "--allow refused-client")
	})
}

func TestStrict_KnowsRefusedClientsOfAKeyThatDoesNotExist(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(1, sdkmodel.Options{SDK: sdkmodel.Python})
		f.apps["10.0.0.1"].client.Listen("SECRETS", "db.yaml", func(string) {})
		f.Must("configs delete orders.yaml --yes --wait")
		f.refuse("10.0.0.1")
		time.Sleep(time.Minute)
		for _, line := range []string{"configs rollback orders.yaml", "configs set SECRETS/db.yaml -f $DIR/next"} {
			f.unchanged(line+" --strict --wait", cli.ExitDiffers, "--allow refused-client", "10.0.0.1")
		}
	})
}

func TestStrict_NamesAnAbsentMemberOnceForManyKeys(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		f.nodes[2].Kill()
		f.cluster.Leader()
		f.write("all/a.yaml", "v: 1", "all/b.yaml", "v: 1")
		got := f.prints("configs apply $DIR/all --strict --yes --wait", cli.ExitDiffers, "--allow absent-member")
		if strings.Count(got.Stderr, "n3 does not respond") != 1 {
			f.T.Error(got.Stderr)
		}
	})
}

func TestStrict_GivesTheClientsOfARestartedNodeTimeToReturn(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		restart := func() {
			f.nodes[0].Stop()
			time.Sleep(20 * time.Second)
			f.nodes[0].Start()
			f.cluster.WaitReady()
		}
		f.startSome(4, sdkmodel.Options{SDK: sdkmodel.Python})
		restart()
		f.prints(firstStep, 0, "just restarted", "reaches 1 of 4 listeners")
		id := f.draft("configs set orders.yaml -f $DIR/next --gray-share 2")
		restart()
		f.Must("configs approve --strict --yes --wait " + id)
		restart()
		f.Must(lastStep)
		f.holders("v: 2", 4)

		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 9")
		f.write("next", "v: 3")
		restart()
		f.unchanged(setForAll, cli.ExitDiffers, "--allow leftover-beta")
		f.set("orders.yaml", "v: 3")
		restart()
		f.unchanged(setForAll, cli.ExitDiffers, "--allow leftover-beta")
	})
}

func TestStrict_AnApprovedRollbackSkipsNoStepOfAnEndedRelease(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(4, java)
		f.set("orders.yaml --gray-ips 10.0.0.1 --wait", "v: 2")
		wider := f.set("orders.yaml --gray-ips 10.0.0.1,10.0.0.2", "v: 2")
		f.set("orders.yaml --gray-ips 10.0.0.1,10.0.0.2 --allow untried", "v: bad")
		f.Must("configs approve --strict --yes --wait " + f.draft(fmt.Sprint("configs rollback orders.yaml ", wider))) // nobody joins
		f.holders("v: 2", 2)
		f.Must("configs delete orders.yaml --gray beta --yes")
		id := f.draft(fmt.Sprint("configs rollback orders.yaml ", wider))
		f.unchanged("configs approve --strict --yes "+id, cli.ExitDiffers, "--allow untried")
	})
}
