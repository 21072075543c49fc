package configs

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/test/cluster"
)

const setForAll = "configs set orders.yaml -f $DIR/next --strict --wait"

var java = sdkmodel.Options{SDK: sdkmodel.Java}

func TestRollback_ASecondOneChangesNothing(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		const rollback = "configs rollback orders.yaml --wait"
		f.startSome(2, java)
		bad := f.set("orders.yaml", "v: bad")
		f.Must(rollback)
		named := fmt.Sprint("rollcall configs rollback DEFAULT_GROUP/orders.yaml ", bad, " -n public")
		f.unchanged(rollback, cli.ExitUsage, "was a rollback", named)
		f.unchanged("configs rollback orders.yaml --draft", cli.ExitUsage, named)
		if err := f.apps["10.0.0.1"].client.Publish(group, "orders.yaml", "v: 1"); err != nil {
			f.T.Fatal(err)
		}
		f.set("orders.yaml --description kept", "v: 1")
		f.unchanged(rollback, cli.ExitUsage, named)
		f.holders("v: 1", 2)

		f.set("orders.yaml", "v: worse")
		f.Must(rollback)
		f.holders("v: 1", 2)
		f.Must(strings.TrimPrefix(named, "rollcall "))
		f.holders("v: bad", 2)

		f.set("orders.yaml", "v: 3")
		f.Must("configs delete orders.yaml --yes")
		f.Must(rollback)
		f.unchanged(rollback, cli.ExitUsage, "was a rollback")
		f.holders("v: 3", 2)
	})
}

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
		for _, line := range []string{
			setForAll, setForAll + " --dry-run", apply, approve, "configs edit orders.yaml --strict", fmt.Sprint("configs rollback orders.yaml --strict ", older),
		} {
			f.unchanged(line, cli.ExitDiffers, "--allow leftover-beta", "--gray beta", canaries[0], canaries[1])
		}
		f.prints(approve+" --wait --allow leftover-beta", 0, canaries[0], canaries[1])
		f.holders("v: 2", 2)
		f.unchanged(apply, cli.ExitDiffers, "--allow leftover-beta")
		f.prints("configs set orders.yaml -f $DIR/next --wait", 0, canaries[0], canaries[1])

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
		f.prints("configs listeners orders.yaml", 0, "beta", "held by 1 listener")
		f.Must(setForAll + " --dry-run")
		f.kill(canary)
		time.Sleep(time.Second)
		f.prints("configs listeners orders.yaml", 0, "held by 0 listeners", "Warning: the gray content beta has lost canaries", canary)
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

func TestWait_RefusedClientsAreNamed(t *testing.T) {
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Python, sdkmodel.Java, sdkmodel.Java1, sdkmodel.Go} {
		withFleet(t, 1, func(f *fleet) {
			f.set("orders.yaml", "v: bad")
			f.startSome(2, sdkmodel.Options{SDK: sdk})
			f.Must("accounts rotate-key --now --yes")
			for _, pause := range []time.Duration{time.Second, 4 * time.Second, time.Minute, 20 * time.Minute} {
				time.Sleep(pause)
				if sdk.HTTP() && pause < time.Minute {
					continue // its poll is still open
				}
				f.unchanged("configs rollback orders.yaml --strict --wait", cli.ExitDiffers, "--allow refused-client", "10.0.0.1", "10.0.0.2")
			}
			f.prints("configs rollback orders.yaml --wait", 0, "refused", "10.0.0.1", "10.0.0.2")
			f.prints("configs listeners orders.yaml", 0, "refused", "10.0.0.1", "10.0.0.2")
			f.prints(setForAll+" --allow refused-client", 0, "10.0.0.1", "10.0.0.2")
			f.holders("v: bad", 2)

			f.kill("10.0.0.1")
			f.kill("10.0.0.2")
			f.start("10.0.0.1", sdkmodel.Options{SDK: sdk})
			f.start("10.0.0.3", sdkmodel.Options{SDK: sdk})
			time.Sleep(20 * time.Second)
			f.prints(setForAll, 0, "2 of 2 listeners up to date.")
		})
	}
}

// The node drops a forbidden name from a listen in silence, and the SDK takes the request for a success.
func TestWait_AClientThatIsRefusedOneOfManyKeysIsNamed(t *testing.T) {
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Java1} {
		withFleet(t, 1, func(f *fleet) {
			a := f.start("10.0.0.1", sdkmodel.Options{SDK: sdk})
			for i := range 100 {
				f.set(fmt.Sprintf("OTHER/%d.yaml", i), "v: 1")
				a.client.Listen("OTHER", fmt.Sprintf("%d.yaml", i), func(string) {})
			}
			time.Sleep(time.Minute)
			f.Must("accounts grant shop public:DEFAULT_GROUP:* r")
			f.Must("accounts revoke shop public:*:* rw")
			time.Sleep(2 * time.Minute)
			for _, name := range []string{"OTHER/0.yaml", "OTHER/99.yaml"} {
				f.prints("configs set -f $DIR/next --strict --wait "+name, cli.ExitDiffers, "--allow refused-client", "10.0.0.1")
			}
			if got := f.Exec(setForAll); (got.Code == 0) == sdk.HTTP() { // a poll fails as a whole
				f.T.Errorf("the permitted key: %+v", got)
			}
		})
	}
}

func TestWait_NamesANearMiss(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(2, java)
		for _, name := range []string{"orders.yml", "orders.yml", "Orders.yaml", "order.yaml", "orders", "SHOP/orders.yaml", "orders.yaml -n dev"} {
			f.prints("configs set -f $DIR/next --strict --wait "+name, 0, "No client listens", "2 listeners", "orders.yaml in namespace public")
		}
		f.write("folder/orders.properties", "v=2")
		f.prints("configs apply $DIR/folder --strict --yes --wait", 0, "2 listeners", "orders.yaml in namespace public")
		for _, name := range []string{"stock.yaml", "orders.yaml -n dev"} { // an unrelated name, and another stage that has the key already
			if got := f.prints("configs set -f $DIR/next --strict --wait "+name, 0, "No client listens."); strings.Contains(got.Stderr, "similar") {
				f.T.Errorf("%s: %s", name, got.Stderr)
			}
		}
	})
}

func TestWait_AnAbsentMemberStopsOnlyStrictAndOnlyUntilItIsLost(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		f.startSome(2, java)
		f.cluster.Isolate(f.nodes[2], cluster.Fault{Drop: true})
		time.Sleep(10 * time.Second)
		f.unchanged(setForAll, cli.ExitDiffers, "n3", "--allow absent-member")
		if got := f.prints("configs set orders.yaml -f $DIR/next --wait", 0, "n3"); strings.Count(got.Stderr, "n3") != 1 {
			f.T.Error(got.Stderr)
		}
		f.prints("configs rollback orders.yaml --strict --wait --allow absent-member", 0, "n3")
		time.Sleep(2 * time.Minute)
		f.prints(setForAll, 0, "n3")
		f.holders("v: 2", 2)
	})
}

func TestWait_AMemberThatOthersHearIsNotLost(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		followers := f.cluster.Followers()
		f.T.Setenv(cli.EnvName("addr"), followers[0].HTTP)
		f.cluster.Link(followers[0], followers[1], cluster.Fault{Drop: true})
		f.cluster.Link(followers[1], followers[0], cluster.Fault{Drop: true})
		time.Sleep(3 * time.Minute)
		f.unchanged(setForAll, cli.ExitDiffers, followers[1].ID, "--allow absent-member")
	})
}

func TestWait_FailsIfTheChangeIsReplacedMeanwhile(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		a := f.start("10.0.0.1", java)
		a.client.Listen(group, "orders.yaml", func(text string) {
			if text == "v: 2" {
				_ = a.client.Publish(group, "orders.yaml", "v: 3") // the check below shows a failure
			}
		})
		time.Sleep(10 * time.Second)
		f.prints("configs set orders.yaml -f $DIR/next --wait", cli.ExitDiffers, "changed again")
		f.holders("v: 3", 1)
	})
}

func TestShare_KnowsAListenerByBothAddresses(t *testing.T) {
	for _, reported := range []func(host int) string{
		func(int) string { return "172.17.0.1" },
		func(host int) string { return fmt.Sprintf("fe80::%d%%eth0", host) },
	} {
		withFleet(t, 1, func(f *fleet) {
			providers := map[string]sdkmodel.Discovery{}
			for host := 1; host <= 3; host++ {
				ip := fmt.Sprint("10.0.0.", host)
				providers[ip] = sdkmodel.StartDiscovery(f.start(ip, sdkmodel.Options{SDK: sdkmodel.Go, Reports: reported(host)}).Options)
				f.T.Cleanup(providers[ip].Close)
				if err := providers[ip].Register("orders", sdkmodel.Instance{IP: ip, Port: 8080}); err != nil {
					f.T.Fatal(err)
				}
			}
			time.Sleep(10 * time.Second)
			f.Must(firstStep)
			canary := f.holders("v: 2", 1)[0]
			f.prints(firstStep, 0, "(no change)", canary)
			f.Must(lastStep + " --dry-run")
			if err := providers[canary].Deregister("orders", sdkmodel.Instance{IP: canary, Port: 8080}); err != nil {
				f.T.Fatal(err)
			}
			f.unchanged(lastStep, cli.ExitDiffers, canary+" has lost its instance of orders")
			f.holders("v: 2", 1)
		})
	}
}

func TestWait_AClientOnAnotherHostIsNoSuccessor(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		bridged := sdkmodel.Options{SDK: sdkmodel.Java, Reports: "172.17.0.2"}
		f.startSome(1, bridged)
		f.cut(netip.MustParseAddr("10.0.0.1"))
		f.set("orders.yaml", "v: 2")
		time.Sleep(35 * time.Second) // the node gives the connection up
		f.start("10.0.0.2", bridged)
		f.prints("configs listeners orders.yaml --wait-timeout 3s", cli.ExitDiffers, "10.0.0.1 (disconnected)")
	})
}

func TestDrafts_PrintTheTextForAnEditor(t *testing.T) {
	withTeam(t, func(s shell) {
		id := s.draft("configs set a.yaml -f $DIR/next -n prod" + asAnn)
		s.set("a.yaml -n prod", "pool: 30\n")
		s.prints("configs drafts "+id+asAnn, 0, "rollcall configs drafts "+id+" a.yaml -n prod")
		s.Fails("configs approve "+id+asAnn, cli.ExitDenied, "is stale")
		if got := s.Must("configs drafts " + id + " a.yaml" + asAnn); got != "pool: 20\npassword: new-secret\n" {
			s.T.Errorf("printed %q", got)
		}
		s.Fails("configs drafts "+id+" b.yaml", cli.ExitNotFound, "a.yaml")
	})
}

func TestStrict_JudgesCanariesThatALargePlanHadNoTimeFor(t *testing.T) {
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
		f.unchanged("configs apply $DIR/all --strict --yes --wait", cli.ExitDiffers, canary+" does not listen any more")
		f.write("all/orders.yaml", "v: corrected")
		f.prints("configs apply $DIR/all --strict --yes --wait", 0, "2 of 2 listeners up to date.")
	})
}

func TestStrict_SaysWhatItCannotCheckForAWriter(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.addUser("writer")
		f.Must("accounts bind writer pipeline")
		f.Must("accounts grant pipeline public:*:config/* w")
		f.Must("accounts unbind writer shop")
		f.unchanged(setForAll+" --user writer", cli.ExitDenied, "permission to read")
		f.prints("configs set orders.yaml -f $DIR/next --strict --user writer", 0, "--strict checks only the syntax")
	})
}

func TestStrict_NoOtherWayLeadsPastLostCanaries(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(4, java)
		wider := f.set("orders.yaml --gray-ips 10.0.0.1,10.0.0.2", "v: 2")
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
		f.prints("configs set orders.yaml -f $DIR/next --wait", 0, "2 of 2 listeners up to date", "do not have the change")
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

func TestRollback_AtAnOlderNodeWaitsAndIsNotUndone(t *testing.T) {
	// A node of 1.0.0 makes no plans, and one of 1.3.0 plans a second rollback with a note.
	withFleet(t, 1, func(f *fleet) {
		var planned *apiv1.ConfigPlan
		node, err := url.Parse(f.nodes[0].HTTP)
		if err != nil {
			f.T.Fatal(err)
		}
		forward := httputil.NewSingleHostReverseProxy(node)
		forward.Transport = memnet.Client().Transport
		older := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path != "/api/v1/configs/plan":
				forward.ServeHTTP(w, r)
			case planned == nil:
				w.WriteHeader(http.StatusNotFound)
				_ = json.NewEncoder(w).Encode(apiv1.ErrorResponse{Error: apiv1.Error{Code: apiv1.CodeNotFound, Message: "no such route"}})
			default:
				_ = json.NewEncoder(w).Encode(planned)
			}
		}))
		defer older.Close()
		f.startSome(2, java)
		bad := f.set("orders.yaml", "v: bad")
		rollback := "configs rollback orders.yaml --wait --addr " + older.URL
		f.prints(rollback, 0, "2 of 2 listeners up to date.")
		f.unchanged(rollback, cli.ExitUsage, "was a rollback")
		planned = new(decoded[apiv1.ConfigPlan](f.shell, fmt.Sprint("configs rollback orders.yaml --dry-run ", bad)))
		f.unchanged(rollback, cli.ExitUsage, "was a rollback")
	})
}

func TestStrict_GivesTheClientsOfARestartedNodeTimeToReturn(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(2, sdkmodel.Options{SDK: sdkmodel.Python})
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 9")
		f.nodes[0].Stop()
		time.Sleep(20 * time.Second)
		f.nodes[0].Start()
		f.cluster.WaitReady()
		f.unchanged(setForAll, cli.ExitDiffers, "--allow leftover-beta")
		f.Must("configs delete orders.yaml --gray beta --yes")
		f.prints(setForAll, 0, "2 of 2 listeners up to date.")
	})
}

func TestWait_SaysThatTheCanariesHaveLeftSinceThePlan(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(2, java)
		id := f.draft("configs set orders.yaml -f $DIR/next --gray-ips 10.0.0.1")
		f.Stdin = "y\n"
		f.WhileAsked = func() {
			f.kill("10.0.0.1")
			time.Sleep(time.Second)
		}
		f.prints("configs approve --wait "+id, cli.ExitDiffers, "reaches no listener", "have left since the plan")
	})
}
