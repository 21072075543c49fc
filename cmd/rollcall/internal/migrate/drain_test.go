package migrate

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestWait_FailsUntilTheOriginalIsDisabled(t *testing.T) {
	for _, command := range []string{"drain web 10.0.0.1", "drain --ip 10.0.0.1", "drain --inside 10.0.0.1/32", "deregister web 10.0.0.1"} {
		t.Run(command, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				theirs, ours := startPair(t)
				theirs.instance("POST", "web", "10.0.0.1", lasting)
				ours.instance("POST", "web", "10.0.0.2", lasting)
				sh := ours.shell(t)
				sh.Start("import --follow " + sourceURL(theirs.base))
				time.Sleep(5500 * time.Millisecond)
				sh.Fails(command+" --wait", cli.ExitDiffers, "disable its original in Nacos")

				time.Sleep(time.Minute)
				theirs.instance("POST", "web", "10.0.0.1", "&enabled=false"+lasting)
				time.Sleep(3 * time.Second)
				if r := sh.Exec(command + " --wait"); r.Code != 0 || !strings.Contains(r.Stderr, "consumers in Nacos are not covered") {
					t.Errorf("%+v", r)
				}
			})
		})
	}
}

func TestDrain_OfACopyNamesItsOriginalWithoutAWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		ours, _ := startNode(t)
		ours.instance("POST", "web", "10.0.0.1", lasting+",rollcall.mirror%3Dnacos")
		ours.instance("POST", "web", "10.0.0.2", lasting)
		sh := ours.shell(t)
		for _, command := range []string{"drain web 10.0.0.1 --dry-run", "drain web 10.0.0.1", "drain --ip 10.0.0.1", "drain --inside 10.0.0.1/32"} {
			if r := sh.Exec(command + " --yes"); r.Code != 0 || !strings.Contains(r.Stderr, "disable its original in Nacos") {
				t.Errorf("%s: %+v", command, r)
			}
		}
	})
}

func TestWait_WarnsOfABridgeAfterAllProvidersHaveMoved(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		ours.instance("POST", "web", "10.0.0.1", lasting)
		ours.instance("POST", "web&namespaceId=dev", "10.0.0.1", lasting)
		sh := ours.shell(t)
		warns := func(when, flags string, want bool) {
			r := sh.Exec("drain web 10.0.0.1 --yes --wait" + flags)
			if r.Code != 0 || strings.Contains(r.Stderr, "consumers in Nacos are not covered") != want {
				t.Errorf("%s: %+v", when, r)
			}
		}
		sh.Exec("import --follow --dry-run " + sourceURL(theirs.base))
		warns("after a dry run", "", false)
		bridge := sh.Start("import --follow -n public " + sourceURL(theirs.base))
		time.Sleep(5 * time.Second)
		warns("beside the bridge", "", true)
		warns("in another namespace", " -n dev", false)
		bridge.Interrupt()
		time.Sleep(3 * time.Minute)
		warns("while its copies may remain", "", true)
		time.Sleep(3 * time.Minute)
		warns("long after", "", false)
	})
}

// A hook's PUT replaces the copy by a disabled instance without the mark. The bridge writes again when that has expired, after 30 s.
func TestWait_FailsForAHookOnACopy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, first := startNode(t)
		ours, m := startNode(t)
		defer first.Stop()
		defer theirs.client.CloseIdleConnections()
		theirs.instance("POST", "web", "10.0.0.1", lasting)
		ours.shell(t).Start("import --follow " + sourceURL(theirs.base))
		time.Sleep(5500 * time.Millisecond)
		hook := func(want string) {
			ours.instance("PUT", "web", "10.0.0.1", "&enabled=false")
			a, err := m.Call("GET", "/api/v1/subscribers/wait?service=web&instance=10.0.0.1:8080", "")
			if err != nil || !strings.Contains(a.Body, want) {
				t.Errorf("want %s: %s, %v", want, a.Body, err)
			}
		}
		hook("disable its original")
		ours.instance("DELETE", "web", "10.0.0.1", "") // so that the next hook finds the address empty
		for range 5 {
			hook("disable its original")
			time.Sleep(20 * time.Second)
		}
		theirs.instance("POST", "web", "10.0.0.1", "&enabled=false"+lasting)
		time.Sleep(40 * time.Second)
		hook(`"done":true`)
	})
}
