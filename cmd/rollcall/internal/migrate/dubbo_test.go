package migrate

import (
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func configPath(key string) string {
	return "/cs/configs?group=" + strings.Replace(key, "/", "&dataId=", 1)
}

func (s side) store(key, text string) {
	s.must("POST", configPath(key)+"&content="+url.QueryEscape(text))
}

func (s side) awaitStored(key, want string) {
	s.t.Helper()
	got := func() string { return string(s.must("GET", configPath(key))) }
	wait.Until(s.t, key+" with "+want, func() bool { return got() == want }, got)
}

func TestFollow_DubbosMappingCrossesBothWays(t *testing.T) {
	const revision = "0123456789abcdef0123456789abcdef"
	const services = `{"app":"shop","revision":"` + revision + `","services":{}}`
	for name, edition := range map[string]interceptor{"v1": asIdleNacos2, "v3": asNacos3} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				theirs, ours := startPair(t)
				var writes atomic.Int32
				source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
					if r.Method == http.MethodPost && writes.Add(1) == 1 { // a provider is faster than the bridge
						theirs.store("mapping/a.Both", "old,racer")
					}
					return edition(w, r)
				})) + fast
				theirs.store("mapping/a.Both", "old")
				ours.store("mapping/a.Both", "new")
				ours.store("mapping/a.New", "new")
				ours.store("mapping/routes", "a: b")
				ours.store("mapping/hosts.txt", "a,b")
				sh := ours.shell(t)
				oneWay := sh.Start("import --configs --follow --one-way " + source)
				oneWay.Await("differs configuration public/mapping/a.New")
				oneWay.Interrupt()
				ours.awaitStored("mapping/a.Both", "old,new")
				sh.Must("import --configs --follow --dry-run " + source)
				if r := sh.Exec("compare --configs " + source); r.Code != cli.ExitDiffers || !strings.Contains(r.Stdout, "2 differences") || writes.Load() > 0 {
					t.Fatalf("%d writes to Nacos, and %+v", writes.Load(), r)
				}

				bridge := sh.Start("import --configs --follow --skip-copy " + source)
				theirs.awaitStored("mapping/a.Both", "old,racer,new")
				ours.awaitStored("mapping/a.Both", "old,racer,new")
				theirs.awaitStored("mapping/a.New", "new")
				ours.store(revision+"/shop", services)
				theirs.awaitStored(revision+"/shop", services)
				ours.must("DELETE", configPath("mapping/a.Both"))
				ours.awaitStored("mapping/a.Both", "old,racer,new")
				bridge.Interrupt()
				if out := sh.Must("compare --configs " + source); !strings.Contains(out, "3 configurations: 0 differences") {
					t.Error(out)
				}
			})
		})
	}
}

func TestSwitchOff_DubbosMetadataBlocksNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		sh, source := ours.shell(t), theirs.idleSource()
		for _, key := range []string{"dubbo/a.Api:::provider:shop", "own-group/a.Api:1.0:g:consumer:web"} {
			theirs.store(key, `{"pid":"1","side":"consumer"}`)
			ours.store(key, `{"pid":"2","side":"consumer"}`)
		}
		sh.Must("compare --configs " + source)
		ours.store("mapping/a.Api", "shop")
		if v := verdictOf(sh, source); !v.Safe || len(v.Findings) != 3 {
			t.Errorf("%+v", v)
		}
		theirs.store("dubbo/a.Api::.condition-router", "force: true")
		theirs.store("dubbo/dubbo.properties", "a=1")
		theirs.store("mapping/a.Api", "other")
		if v := verdictOf(sh, source); len(v.Findings.blocking()) != 3 {
			t.Errorf("%+v", v)
		}
	})
}

func TestImport_TakesNoKeyOfPeopleForDubbos(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		sh, source := ours.shell(t), theirs.idleSource()
		theirs.store("mapping/db.host", "first")
		sh.Must("import --configs " + source)
		theirs.store("mapping/db.host", "second")
		theirs.store("SHOP/kafka:consumer:orders", `{"threads":8}`)
		if v := verdictOf(sh, source); len(v.Findings.blocking()) != 2 {
			t.Errorf("%+v", v.Findings)
		}
		sh.Must("import --configs " + source)
		if got := string(ours.must("GET", configPath("mapping/db.host"))); got != "second" {
			t.Error(got)
		}
	})
}
