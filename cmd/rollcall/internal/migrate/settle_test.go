package migrate

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestSettle_ChangesOnlyWhatIsNamed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.send(0, fixture...)
		theirs.send(1, fixture...)
		sh, source := ours.shell(t), theirs.idleSource()
		sh.Must("import --configs " + source)
		for number := range 2 {
			theirs.send(number, "POST "+aConfig+"&content=theirs", "PUT "+aHost+"&weight=5&metadata=a=1")
			ours.send(number, "POST "+aConfig+"&content=ours")
		}
		ours.publish("c0-old", "edited")
		ours.instance("POST", "own", "127.0.0.1", "&ephemeral=false")
		sh.Must("drain s0 127.0.0.1:1 --yes")
		theirs.send(1, "PUT /ns/health/instance?serviceName=s#&clusterName=B&ip=127.0.0.1&port=1&healthy=false")
		sh.Mask(`(?m)^  (Nacos|Keys|Tagged) .*\n`, "")
		for _, line := range []string{
			"compare --switch-off", "import --take * --dry-run", "import --take public/G/c0 --keep typo", "import --take */c0 --keep */G/*",
			"import --take public/G/c0 --overwrite", "import --take public/G/c0 --keep public/G/c1", "import --take *@@s0*",
			`import --take "public/DEFAULT_GROUP@@s0 127.0.0.1:1 B" --keep *@@s1*`,
			"import --configs", "compare --switch-off",
		} {
			sh.Record(line+" SOURCE", sh.Exec(line+" "+source))
		}
		sh.Golden("settle")
		ours.awaitContents("theirs ours edited", "c0", "c1", "c0-old")
		ours.await("s0", "127.0.0.1*5")
		ours.await("s1", "127.0.0.1*3")

		theirs.send(1, "POST "+aConfig+"&content=again", "PUT "+aHost+"&weight=6", "PUT "+aService+"&protectThreshold=0.9")
		if v := verdictOf(sh, source); len(v.Findings.blocking()) != 3 {
			t.Errorf("--keep must not cover later changes: %+v", v.Findings)
		}
		if r := sh.Exec("compare --all " + source); r.Code != cli.ExitDiffers || !strings.Contains(r.Stdout, "protectThreshold is 0.9") {
			t.Errorf("%+v", r)
		}
	})
}

func TestSwitchOff_NoticesARemovalAfterAnImportWithoutARecord(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.send(0, "POST "+aHost, "POST "+aService+"-idle&protectThreshold=0.2")
		sh, source := ours.shell(t), theirs.idleSource()
		sh.Must("import " + source)
		if stored := ours.must("GET", "/cs/configs?search=accurate&tenant=rollcall-import&group=&dataId=&pageNo=1&pageSize=1"); !strings.Contains(string(stored), `"totalCount":0`) {
			t.Errorf("an import without --configs has stored %s", stored)
		}
		theirs.send(0, "DELETE "+aHost)
		for _, next := range []string{"import --configs ", "import --keep * "} {
			if v := verdictOf(sh, source); v.Safe {
				t.Errorf("safe before %s: %+v", next, v)
			}
			sh.Must(next + source)
		}
		if v := verdictOf(sh, source); !v.Safe || len(ours.list("s0")) != 1 {
			t.Errorf("%+v", v)
		}
	})
}

func TestSwitchOff_ARecordOfOneNamespaceSaysNothingOfOthers(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.send(0, fixture[0], "POST "+aHost)
		sh, source := ours.shell(t), theirs.idleSource()
		sh.Must("import " + source)
		sh.Must("import --configs -n n0 " + source)
		theirs.send(0, "DELETE "+aHost)
		ours.instance("POST", "own", "127.0.0.1", "&ephemeral=false&namespaceId=n0")
		for _, next := range []string{"import --configs ", "import --keep * "} {
			if f := verdictOf(sh, source).Findings.blocking(); len(f) != 1 || f[0].Name != numbered(hostName, 0) {
				t.Errorf("before %s: %+v", next, f)
			}
			sh.Must(next + source)
		}
		ours.instance("POST", "later", "127.0.0.1", "&ephemeral=false")
		if v := verdictOf(sh, source); !v.Safe {
			t.Errorf("%+v", v.Findings)
		}
	})
}

// Nacos 2 and 3 apply the threshold, even one of 0, to exactly those services that have settings.
func TestImport_TurnsNoProtectionOn(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, first := startNode(t)
		ours, node := startNode(t)
		t.Cleanup(func() { theirs.client.CloseIdleConnections(); first.Stop() })
		theirs.instance("POST", "emptied", "127.0.0.1", "")
		theirs.instance("DELETE", "emptied", "127.0.0.1", "")
		theirs.instance("POST", "persistent", "127.0.0.1", "&ephemeral=false&healthy=false&metadata=a=1")
		theirs.must("POST", "/ns/service?serviceName=described&metadata=a=1")
		ours.shell(t).Must("import --overwrite " + theirs.idleSource())
		for name, protected := range map[string]bool{"emptied": false, "persistent": false, "described": true} {
			ours.instance("POST", name, "127.0.0.2", "&ephemeral=false&healthy=false")
			if s := node.Node.State().Service(registry.NewServiceKey("", "", name)); s.Manual != protected {
				t.Errorf("%s: protected is %v", name, s.Manual)
			}
		}
	})
}

func TestImport_DryRunNamesWhatCannotMove(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("large", "1")
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			if r.FormValue("show") == "all" {
				fmt.Fprintf(w, `{"dataId":"large","content":%q}`, strings.Repeat("x", 3_000_000))
				return true
			}
			return responding("/catalog/services", http.StatusOK, `{"count":1,"serviceList":[{"name":"订单服务","groupName":"G"}]}`)(w, r) ||
				responding("/catalog/service", http.StatusOK, `{"clusters":[{"name":"A","healthChecker":{"type":"TCP"}}]}`)(w, r) ||
				responding("/catalog/instances", http.StatusOK, `{"count":1,"list":[{"ip":"127.0.0.1","port":1,"ephemeral":true}]}`)(w, r) || asIdleNacos2(w, r)
		})) + fast
		sh := ours.shell(t)
		for _, flags := range []string{"--configs ", "--take * "} {
			r := sh.Exec("import --dry-run " + flags + source)
			if r.Code != cli.ExitFailure || !strings.Contains(r.Stdout, "content has 3000000 bytes, more than the limit of 2097152") ||
				!strings.Contains(r.Stdout, "Failed: service public/G@@订单服务") {
				t.Errorf("%+v", r)
			}
		}
		sh.Must("import --keep * " + source)
		sh.Must("import --configs " + source)
		if r := sh.Exec("compare --configs " + source); strings.Contains(r.Stdout, "1 configuration: 1 difference") {
			t.Errorf("what is left behind still differs: %+v", r)
		}
	})
}

func TestImport_DoesNotTakeTheBetaForATag(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.send(0, "POST "+aConfig+"&content=1", "POST "+aConfig+"&content=blue&tag=blue", "POST "+aConfig+"&content=beta&betaIps=127.0.0.9")
		sh, inBeta := ours.shell(t), sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			if r.FormValue("tag") != "" {
				w.Header().Set("isBeta", "true")
				return responding("", http.StatusOK, "beta")(w, r)
			}
			return asIdleNacos2(w, r)
		}))+fast
		if r := sh.Exec("import --configs " + inBeta); r.Code != cli.ExitFailure || !strings.Contains(r.Stdout, "not in betaIps") || ours.contents("c0&tag=blue") != "-" {
			t.Fatalf("%+v", r)
		}
		sh.Must("import --configs " + theirs.idleSource())
		ours.awaitContents("blue", "c0&tag=blue")
		if v := verdictOf(sh, inBeta); !v.Safe || !strings.Contains(fmt.Sprint(v.Blind), "public/G/c0 tag_blue") {
			t.Errorf("%+v", v)
		}
	})
}

func TestSettle_APatternDeletesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		sh, source := ours.shell(t), theirs.idleSource()
		theirs.send(0, "POST "+aHost)
		sh.Must("import --configs " + source)
		theirs.send(0, "DELETE "+aHost, "POST "+aConfig+"&content=1")
		ours.store("mapping/a.New", "new")
		theirs.store("mapping/a.Both", "old,theirs")
		ours.store("mapping/a.Both", "old,ours")
		if out := sh.Must("import --take * " + source); strings.Contains(out, "mapping") || len(ours.list("s0")) != 1 {
			t.Error(out)
		}
	})
}

func TestSwitchOff_ASecondSourceDoesNotClaimTheFirstOnesInstances(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		sh, source := ours.shell(t), theirs.idleSource()
		theirs.send(0, fixture[0], "POST "+aHost)
		sh.Must("import --configs --name a " + source)
		theirs.send(0, "DELETE "+aHost)
		sh.Must("import --configs --name b " + source)
		if a, b := verdictOf(sh, source+" --name a"), verdictOf(sh, source+" --name b"); a.Safe || !b.Safe {
			t.Errorf("%+v\n%+v", a.Findings, b.Findings)
		}
	})
}

func TestSwitchOff_KnowsWhatAnInterruptedImportCopied(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		sh, source := ours.shell(t), theirs.idleSource()
		sh.Must("import --configs " + source)
		theirs.send(0, "POST "+aHost)
		sh.Fails("import --configs "+sourceURL(theirs.front(responding("/cs/configs", http.StatusServiceUnavailable, "down")))+fast, cli.ExitUnavailable, "again")
		theirs.send(0, "DELETE "+aHost)
		if v := verdictOf(sh, source); v.Safe {
			t.Errorf("%+v", v.Findings)
		}
	})
}

func TestSettle_TakesWithoutAConfigurationService(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t, func(o *server.Options) { o.NoConfigService = true })
		theirs.send(0, "POST "+aHost)
		sh := ours.shell(t)
		t.Setenv(cli.EnvName("timeout"), "3s")
		if sh.Must("import --take * " + theirs.idleSource()); len(ours.list("s0")) != 1 {
			t.Error("not taken")
		}
	})
}
