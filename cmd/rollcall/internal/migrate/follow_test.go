package migrate

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/time/rate"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/bridge"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestFollow_CarriesChangesBothWays(t *testing.T) {
	bothEditions(t, func(t *testing.T, theirs, ours side, source string) {
		theirs.instance("POST", "web", "a", "&clusterName=east"+lasting)
		theirs.instance("POST", "web", "off", "&enabled=false"+lasting)
		ours.instance("POST", "web", "b", lasting)
		ours.instance("POST", "G@@job&namespaceId=undeclared", "c", lasting)
		sh := ours.shell(t)
		sh.Start("import --follow --linger 0s --settle 0s " + source + fast)
		ours.await("web", "a*1<nacos b*1")
		theirs.await("web", "a*1 b*1<rollcall")
		theirs.await("G@@job&namespaceId=undeclared", "c*1<rollcall")
		sh.Until("instances web", clitest.Prints("off:8080"))
		sh.Must("compare " + source + fast)

		theirs.instance("POST", "web", "sick", "&healthy=false"+lasting)
		theirs.instance("POST", "web", "a", "&clusterName=east&weight=2"+lasting)
		sh.Until("set web b:8080 --weight 3", clitest.Succeeds)
		ours.await("web", "a*2<nacos b*3 sick*1<nacos!")
		theirs.await("web", "a*2 b*3<rollcall sick*1!")

		theirs.instance("DELETE", "web", "sick", "")
		sh.Until("drain web b:8080", clitest.Succeeds)
		ours.await("web", "a*2<nacos")
		theirs.await("web", "a*2")
	})
}

func TestFollow_GRPCClientMovesAndMovesBack(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		ours.shell(t).Start("import --follow --linger 1h " + sourceURL(theirs.base) + fast)
		leave := func() {}
		for _, step := range []struct {
			home, away side
			mark       string
		}{{theirs, ours, "nacos"}, {ours, theirs, "rollcall"}, {theirs, ours, "nacos"}} {
			leave()
			client := grpcclient.StartFleet(t, "web", 1, step.home.grpc)
			wait.Until(t, "original and mirror", func() bool {
				original := step.home.shows("web")
				return original != "" && step.away.shows("web") == original+"<"+step.mark
			}, func() string { return step.home.shows("web") + " and " + step.away.shows("web") })
			leave = client.Kill
		}
	})
}

// The client registers after the bridge has planned a change to its address.
func TestApply_NeverTouchesAClientThatCameFirst(t *testing.T) {
	bothEditions(t, func(t *testing.T, theirs, ours side, source string) {
		cfg, badURL := nacos.ParseURL(source)
		native, err := api.New(api.Config{Addrs: []string{ours.base}, Timeout: wait.Patience})
		if err := cmp.Or(badURL, err); err != nil {
			t.Fatal(err)
		}
		defer native.Close()
		cfg.Rate = 1e6
		client := nacos.New(cfg)
		defer client.Close()
		applyLate(t, theirs, client)
		applyLate(t, ours, bridge.Rollcall{API: native, Limiter: rate.NewLimiter(rate.Inf, 1)})
	})
}

func applyLate(t *testing.T, s side, target bridge.Registry) {
	s.instance("POST", "web", "other", lasting)
	s.instance("POST", "web", "a", "&healthy=false"+lasting+","+registry.KeyMirror+"%3Dx")
	read, err := target.Read(t.Context(), nil)
	if err != nil || len(read.Instances) != 2 {
		t.Fatalf("%+v, %v", read, err)
	}
	mirror := read.Instances[0]
	wait.Until(t, "beat", func() bool { return target.Beat(t.Context(), mirror) == nil })
	s.await("web", "a*1<x other*1")
	s.instance("POST", "web", "a", "&weight=5"+lasting)
	for _, action := range []plan.Action{plan.Update, plan.Adopt, plan.Remove, plan.Create} {
		if action == plan.Create {
			mirror.Revision = 0
		}
		applied, err := target.Apply(t.Context(), plan.Change{Action: action, Instance: mirror, Mark: "x"})
		if got := s.shows("web"); applied || err != nil || got != "a*5 other*1" {
			t.Errorf("%T, %s: applied %v, %v; the list is %s", target, action, applied, err, got)
		}
	}
}

func TestFollow_OutageOfTheSourceWipesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		var down atomic.Bool
		line := "import --follow --skip-copy --linger 0s --settle 1h " + sourceURL(theirs.front(
			func(w http.ResponseWriter, _ *http.Request) bool {
				if down.Load() {
					http.Error(w, "server is STARTINGnow", http.StatusServiceUnavailable)
					return true
				}
				return false
			})) + fast
		theirs.instance("POST", "web", "a", lasting)
		sh := ours.shell(t)
		first := sh.Start(line)
		first.Await("1 original, 1 mirror, 0 unconfirmed")
		down.Store(true)
		first.Await("0 originals, 1 mirror, 1 unconfirmed")
		first.Interrupt()

		second := sh.Start(line)
		second.Await("Cannot read nacos, retrying")
		theirs.instance("DELETE", "web", "a", "")
		down.Store(false)
		second.Await("No longer failing: read nacos")
		theirs.instance("POST", "web", "b", lasting)
		ours.await("web", "a*1<nacos b*1<nacos")
		if r := second.Interrupt(); r.Code != cli.ExitOK || strings.Contains(r.Stdout, "remove") {
			t.Errorf("%+v", r)
		}
	})
}

func TestCompare_FollowsTheServicesInUse(t *testing.T) {
	bothEditions(t, func(t *testing.T, theirs, ours side, source string) {
		for _, service := range []string{"idle", "theirs", "ours"} {
			theirs.instance("POST", service, "a", lasting)
		}
		grpcclient.Dial(t, theirs.grpc).Subscribe("theirs", "")
		grpcclient.Dial(t, ours.grpc).Subscribe("ours", "")
		sh := ours.shell(t)
		sh.Until("compare --all "+source+fast, clitest.Prints("Compared 3 of 3 services: 3 differences."))
		job := sh.Start("compare --follow " + source + fast)
		job.Await("Compared 2 of 3 services: 2 differences.")
		ours.instance("POST", "ours", "a", "&weight=2"+lasting)
		job.Await("resolved public/DEFAULT_GROUP@@ours a:8080 DEFAULT state: nacos healthy, rollcall absent")
		job.Await("differs public/DEFAULT_GROUP@@ours a:8080 DEFAULT weight: nacos 1, rollcall 2")
	})
}

func TestCompare_IgnoresWhatDiffersOnlyOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		ours.instance("POST", "web", "a", lasting)
		theirs.instance("POST", "web", "a", lasting)
		var asked atomic.Int32
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			first := strings.HasSuffix(r.URL.Path, "/instance/list") && asked.Add(1) == 1
			if first {
				fmt.Fprint(w, `{"hosts":[]}`)
			}
			return first
		}))
		if ours.shell(t).Must("compare " + source + fast); asked.Load() != 2 {
			t.Errorf("asked %d times", asked.Load())
		}
	})
}
