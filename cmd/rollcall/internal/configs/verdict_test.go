package configs

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

func TestWait_RefusedClientsAreNamed(t *testing.T) {
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Python, sdkmodel.Java, sdkmodel.Java1, sdkmodel.Go} {
		withFleet(t, 1, func(f *fleet) {
			f.set("orders.yaml", "v: bad")
			f.startSome(2, sdkmodel.Options{SDK: sdk})
			f.Must("accounts rotate-key --now --yes")
			// The first refusal can take a whole second, so a look at that very instant would race with it.
			for _, pause := range []time.Duration{1500 * time.Millisecond, 4 * time.Second, time.Minute, 20 * time.Minute} {
				time.Sleep(pause)
				if sdk.HTTP() && pause < time.Minute {
					continue // its poll is still open
				}
				f.unchanged("configs rollback orders.yaml --strict --wait", cli.ExitDiffers, "--allow refused-client", "10.0.0.1", "10.0.0.2")
			}
			f.prints("configs rollback orders.yaml --wait", cli.ExitDiffers, "Restored", "--allow refused-client", "10.0.0.1", "10.0.0.2")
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
			f.Must("accounts revoke shop public:*:* rw --yes")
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

func TestWait_AnAbsentMemberStopsStrictOnlyUntilItIsLost(t *testing.T) {
	withFleet(t, 3, func(f *fleet) {
		f.startSome(2, java)
		f.cluster.Isolate(f.nodes[2], cluster.Fault{Drop: true})
		time.Sleep(10 * time.Second)
		f.unchanged(setForAll, cli.ExitDiffers, "n3", "--allow absent-member")
		if got := f.prints("configs set orders.yaml -f $DIR/next --wait --allow absent-member", 0, "n3"); strings.Count(got.Stderr, "n3") != 1 {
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

func TestListeners_SayIfGrayReleasesCouldNotBeLookedUp(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.set("orders.yaml --gray-ips 10.0.0.1", "v: 2")
		without := f.through(func(w http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path != "/api/v1/config/history" {
				return false
			}
			w.WriteHeader(http.StatusBadRequest)
			return true
		})
		f.prints("configs listeners orders.yaml"+without, 0, "Warning: gray releases were not checked")
		if got := f.Exec("configs listeners absent.yaml"); strings.Contains(got.Stderr, "Warning") {
			f.T.Error(got.Stderr)
		}
	})
}

func TestWait_CoversAnEditThatChangesNothing(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.startSome(1, java)
		f.set("orders.yaml --gray-tag blue", "v: 2")
		f.T.Setenv("EDITOR", "true")
		f.prints("configs edit orders.yaml --wait", 0, "(no change)", "1 of 1 listener up to date")
		f.prints("configs edit orders.yaml tag_blue --wait", cli.ExitDiffers, "reaches no listener")
	})
}
