package clitest_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/server"
)

const (
	manifestHeader = "apiVersion: rollcall/v1\n"
	guarded        = " --yes --require-serving"
	anyway         = " --allow outage,stale-failover,below-minimum"
)

// withFailover lets each site fall back to the other.
func withFailover(t *testing.T, test func(*testing.T, twoSites), tweaks ...func(*server.Options)) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback west -y")
		s.Must("namespaces set public --fallback east -y --context west")
		test(t, s)
	}, tweaks...)
}

// withTwoNetworks has the service shop in namespace prod, with an instance in each of two networks.
func withTwoNetworks(t *testing.T, test func(*testing.T, twoSites)) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("register shop 127.1.0.1:80 -n prod -m zone=a" + withoutBeats)
		s.Must("register shop 127.2.0.1:80 -n prod -m zone=b" + withoutBeats)
		test(t, s)
	})
}

func (s twoSites) hasDisabled(flags string, want int) {
	s.T.Helper()
	listed := s.Must("instances --health disabled " + flags)
	if strings.Count(listed, "disabled") != want {
		s.T.Errorf("want %d disabled instances with %s:\n%s", want, flags, listed)
	}
}

func TestApply_JudgesTheCombinedResult(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		const outage = "shop in namespace prod will have no available instance"
		for _, file := range []string{
			`standingDrains: [{namespace: prod, select: ["network!=127.1.0.0/16"]}, {namespace: prod, select: ["network!=127.2.0.0/16"]}]`,
			"standingDrains: [{namespace: prod, select: [metadata.zone=a]}]\noverrides: [{namespace: prod, service: shop, ip: 127.2.0.1, port: 80, enabled: false}]",
			"standingDrains: [{namespace: prod, select: [metadata.zone=a]}]\noverrides: [{namespace: prod, service: shop, ip: 127.2.0.1, port: 80, metadata: {zone: a}}]",
		} {
			s.write("m", manifestHeader+file)
			s.says("apply -f m --dry-run", 0, outage)
			s.says("apply -f m", cli.ExitFailure, outage+"(?s:.*)not confirmed")
			s.says("apply -f m"+guarded, cli.ExitFailure, outage+"(?s:.*)nothing was changed")
			s.says("apply -f m --dry-run --require-serving", cli.ExitFailure, outage)
			s.hasDisabled("-n prod", 0)
		}
		s.says("apply -f m --yes", 0, outage)
		s.hasDisabled("-n prod", 2)
	})
}

func TestApply_JudgesEveryStep(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.Must("drain -n prod -m zone=a")
		s.write("m", manifestHeader+"standingDrains: [{namespace: prod, select: [metadata.zone=b]}]")
		s.says("apply -f m --prune"+guarded, cli.ExitFailure, "no available instance.*create standing-drain prod/metadata.zone=b.*later change")
		s.hasDisabled("-n prod", 1)
	})
}

func TestApply_AsksAboutAnEmptyNamespace(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.Must("register pay 127.1.0.2:80 -m zone=a" + withoutBeats)
		for _, empty := range []string{"", ` ""`} {
			s.write("m", manifestHeader+"standingDrains:\n- namespace:"+empty+"\n  select: [metadata.zone=a]")
			s.says("apply -f m", cli.ExitFailure, "line 3: namespace is empty, which means public(?s:.*)not confirmed")
			s.says("apply -f m --dry-run", 0, "namespace is empty")
			s.hasDisabled("-n public", 0)
		}
		s.Must("apply -f m -n prod")
		s.Must("apply -f m --yes")
		s.says("apply -f m", 0, "No changes")
		s.Must("undrain -m zone=a")
		s.write("m", manifestHeader+"standingDrains: [{select: [metadata.zone=a]}]")
		s.Must("apply -f m")
		s.hasDisabled("-n public", 1)
	})
}

func TestRequireServing_AllowsAFailoverButNoOutage(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		s.says("drain -A --inside 127.1.0.0/16 --wait"+guarded, 0, "failover of pay")
		for _, line := range []string{
			"drain -A --inside 127.2.0.1 --yes --wait", "drain -A --inside 127.2.0.1 --dry-run", "drain --ip 127.2.0.1 --yes", "drain --ip 127.2.0.1 --dry-run",
			"drain pay 127.2.0.1 --yes", "drain pay 127.2.0.1 --dry-run", "set pay 127.2.0.1 --weight 0 --yes", "deregister pay 127.2.0.1",
		} {
			s.says(line+" --require-serving --context west", cli.ExitFailure, "pay in namespace public will have no available instance")
		}
		for _, flag := range []string{"--yes", "--dry-run"} {
			s.says("namespaces set public --fallback none --require-serving "+flag, cli.ExitFailure, "will have no available instance")
		}
		s.says("instances pay --context west -o json", 0, `"enabled": true`)
		s.says("instances pay", 0, "127.2.0.1:80 +DEFAULT +healthy +1 ")
	})
}

func TestRequireServing_RefusesAStaleOrExpiredMirror(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		s.west.Stop()
		for _, what := range []string{"pay 127.1.0.1", "--inside 127.1.0.0/16", "-A --inside 127.1.0.0/16"} { // before the link calls it stale
			s.says("drain "+what+guarded, cli.ExitFailure, `a stale mirror, whose instances may be gone\)\.\n`)
		}
		time.Sleep(40 * time.Second)
		s.says("drain pay 127.1.0.1"+guarded, cli.ExitFailure, "stale mirror")
		time.Sleep(3 * time.Minute)
		s.says("drain pay 127.1.0.1"+guarded, cli.ExitFailure, "no available instance")
		s.hasDisabled("-n public", 0)
	})
}

func TestRequireServing_FailsIfTheOtherSiteIsLostDuringTheWait(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		poll := func() { s.east.Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName=pay") }
		poll()
		drain := s.Start("drain pay 127.1.0.1 --wait --ignore links" + guarded)
		time.Sleep(time.Second)
		s.west.Stop()
		poll()
		r := drain.Wait()
		if r.Code != cli.ExitDiffers || !strings.Contains(r.Stderr, "falls back to a stale mirror") {
			t.Errorf("%+v", r)
		}
	})
}

func TestDrain_TwoSitesNeverBothSucceed(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		// A consumer that has yet to poll again holds east's wait while west drains too.
		poll := func() { s.east.Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName=pay") }
		for _, what := range []string{"pay 127.1.0.1", "--ip 127.1.0.1", "-A --inside 127.1.0.0/16"} {
			poll()
			east := s.Start("drain " + what + " --wait --yes")
			time.Sleep(time.Second)
			s.Must("drain pay 127.2.0.1 --allow outage --context west")
			time.Sleep(time.Second)
			poll()
			r := east.Wait()
			if r.Code != cli.ExitDiffers || !strings.Contains(r.Stderr, "pay in namespace public has no available instance") {
				t.Errorf("%s: %+v", what, r)
			}
			s.says("drain "+what+" --wait -o json --yes", cli.ExitDiffers, `has no available instance(?s:.*)"done": false`)
			s.Must("undrain " + what)
			s.Must("undrain pay 127.2.0.1 --context west")
			time.Sleep(time.Second)
		}
	})
}

func TestRequireServing_ChecksMoreServicesAgainThanOneRequestTakes(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		var verdicts strings.Builder
		for i := range apiv1.MaxPlanChanges + 1 {
			fmt.Fprintf(&verdicts, `{"namespace":"prod","group":"g","service":"s%d","after":"outage"},`, i)
		}
		many := inFrontOf(t, s.east.HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			response := pass()
			if r.URL.Path == "/api/v1/standing-drain/plan" {
				return response.Code, strings.Replace(response.Body.String(), `"verdicts":[`, `"verdicts":[`+verdicts.String(), 1)
			}
			return response.Code, response.Body.String()
		})
		s.Must("drain -m zone=a -n prod --wait" + guarded + many)
	})
}

func TestRequireServing_CountsOnlyWhatGetsWorse(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.Must("register dead 127.1.0.1:81 -n prod --disabled" + withoutBeats)
		s.Must("drain --ip 127.1.0.1 -n prod --wait --require-serving")
		s.says("undrain --ip 127.1.0.1 -n prod --wait --require-serving", cli.ExitDiffers, "leaves 1 instance disabled")
		s.Must("drain --inside 127.1.0.0/16 -n prod --wait --require-serving")
	})
}

func TestPlan_KnowsThatMetadataCanMatchAStandingDrain(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.Must("drain -n prod -m zone=a")
		const set = "set shop 127.2.0.1 -n prod -m zone=a"
		s.says(set+guarded, cli.ExitFailure, "will have no available instance")
		s.hasDisabled("-n prod", 1)
		s.says(set, 0, "will have no available instance")
		s.hasDisabled("-n prod", 2)
	})
}

func TestPlan_KnowsMinimums(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		const warning = "shop in namespace prod will have 1 available instance, below its minimum of 2"
		s.Must("services set shop -n prod --min-instances 2")
		s.says("drain shop 127.1.0.1 -n prod"+guarded, cli.ExitFailure, warning+"(?s:.*)shop in namespace prod would fall below its minimum")
		s.says("drain shop 127.1.0.1 -n prod --yes", cli.ExitFailure, "--allow below-minimum")
		s.says("drain shop 127.1.0.1 -n prod --allow below-minimum --wait", 0, warning)
	})
}

func TestPlan_ASourceWithOnlyTheDrainedAddressIsNoFailover(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.Must("register shop 127.1.0.1:80 -n lab" + withoutBeats)
		s.Must("namespaces set lab --fallback prod -y")
		s.Must("drain shop 127.2.0.1 -n prod")
		s.says("drain shop 127.1.0.1 -n lab"+guarded, cli.ExitFailure, "no available instance.*source prod has only")
	})
}

func TestPlan_KnowsTheClustersThatConsumersAskFor(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		s.Must("register cart 127.1.0.3:80 --cluster HZ" + withoutBeats)
		s.Must("register cart 127.2.0.3:80 --cluster SH --context west" + withoutBeats)
		s.Until("instances -n west", clitest.Prints("cart"))
		s.east.Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName=cart&clusters=HZ")
		const warning = "cart in namespace public will have no available instance in cluster HZ, which 1 consumer asks for"
		s.says("drain -A --inside 127.1.0.0/16 --dry-run", cli.ExitFailure, warning+"(?s:.*)cart in namespace public will fall back to west: 1 available instance for 0 consumers")
		s.says("drain -A --inside 127.1.0.0/16"+guarded, cli.ExitFailure, warning)
		s.Must("register cart 127.1.0.4:80 --cluster other" + withoutBeats)
		s.says("drain cart 127.1.0.3 --yes", cli.ExitFailure, warning)
		s.says("drain cart 127.1.0.3 --allow outage", 0, warning)
	})
}

func TestSubscribers_NamesTheLinksThatItDoesNotCount(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		s.says("subscribers tax --context west", 0, "does not count those behind link l")
	})
}

func TestDubboProvider_IsPromisedNoShare(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		const advice = "Dubbo ignores weights.*drain"
		for service, mark := range map[string]string{"shop": "dubbo.metadata.storage-type=local", "providers:com.acme.Stock::": "dubbo=2.0.2"} {
			s.Must("register " + service + " 127.1.0.1:20880 -m " + mark + withoutBeats)
			s.Must("register " + service + " 127.1.0.2:20880 -m " + mark + withoutBeats)
			set := "set " + service + " 127.1.0.1 --weight 0"
			s.says(set+" --wait --yes", cli.ExitFailure, advice)
			set += " --allow ignored-weight"
			s.says(set+" --dry-run", 0, advice)
			shown := s.Must(set+" --dry-run") + s.Must("instances "+service)
			if strings.Contains(shown, "%") {
				t.Errorf("shows a share:\n%s", shown)
			}
			s.says(set+" --wait", 0, advice)
			s.says("explain "+service+" 127.1.0.1", 0, advice)
			s.Must("drain " + service + " 127.1.0.2 --yes")
			s.Must("set " + service + " 127.1.0.2 --weight 0 --yes") // it gets no calls anyway
		}
	})
}

// inFrontOf serves a handler that can pass requests on to a node. It returns the flag that sends commands there.
func inFrontOf(t *testing.T, node string, handle func(r *http.Request, pass func() *httptest.ResponseRecorder) (status int, body string)) string {
	target, err := url.Parse(node)
	if err != nil {
		t.Fatal(err)
	}
	proxy := clitest.Relay(target)
	proxy.Transport = &http.Transport{DialContext: sockets.Dial, DisableKeepAlives: true}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Accept-Encoding")
		status, body := handle(r, func() *httptest.ResponseRecorder {
			response := httptest.NewRecorder()
			proxy.ServeHTTP(response, r)
			return response
		})
		w.WriteHeader(status)
		w.Write([]byte(body))
	})}
	listener, err := sockets.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return " --addr " + listener.Addr().String()
}

// baselineNode responds as 1.4.0 does: without stops, and without the routes of a host's drain.
func baselineNode(t *testing.T, node string) string {
	later := regexp.MustCompile(`"(stops|strictStops|questions|repair|unused|failureCode)":`)
	return inFrontOf(t, node, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
		if strings.HasPrefix(r.URL.Path, "/api/v1/host/") {
			r.URL.Path += "/absent"
		}
		response := pass()
		return response.Code, later.ReplaceAllString(response.Body.String(), `"later-$1":`)
	})
}

func TestApply_StopsAtAPlanThatIsTooLarge(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		tooLarge := inFrontOf(t, s.east.HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			if r.URL.Path == "/api/v1/plan" {
				return http.StatusRequestEntityTooLarge, `{"error":{"code":"too_large","message":"the body is over 16 MiB"}}`
			}
			response := pass()
			return response.Code, response.Body.String()
		})
		s.write("m", manifestHeader+"standingDrains: [{namespace: prod, select: [metadata.zone=a]}]")
		s.says("apply -f m --yes"+tooLarge, cli.ExitFailure, "the plan is too large(?s:.*)--allow unknown-result")
		s.hasDisabled("-n prod", 0)
		s.says("apply -f m --allow unknown-result"+tooLarge, 0, "It is unknown whether all services stay available")
		s.hasDisabled("-n prod", 1)
	})
}

// failing responds with an error on some routes.
func failing(t *testing.T, node string, status int, routes ...string) string {
	return inFrontOf(t, node, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
		if slices.Contains(routes, strings.TrimPrefix(r.URL.Path, "/api/v1")) {
			return status, `{"error":{"code":"any","message":"no plan"}}`
		}
		response := pass()
		return response.Code, response.Body.String()
	})
}

var planFailures = []int{http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusInternalServerError, http.StatusServiceUnavailable}

func TestFailedPlan_StopsWhatMayTakeALastInstance(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.Must("drain shop 127.2.0.1 -n prod")
		s.write("m", manifestHeader+"standingDrains: [{namespace: prod, select: [all]}]")
		for _, status := range planFailures {
			addr := failing(t, s.east.HTTP, status, "/plan", "/drain/plan")
			for _, line := range []string{"drain shop 127.1.0.1 -n prod", "drain --ip 127.1.0.1 -n prod", "drain --inside 127.1.0.1 -A", "apply -f m"} {
				r := s.Exec(line + " --yes" + addr)
				if r.Code == cli.ExitOK || !strings.Contains(r.Stderr, "no plan") {
					t.Errorf("%s goes on after status %d: %+v", line, status, r)
				}
			}
		}
		s.hasDisabled("-n prod", 1)
	})
}

func TestFailedPlan_StopsNoRepairAndNoHarmlessChange(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.write("m", manifestHeader+"instances: [{namespace: prod, service: db, ip: 127.1.0.9, port: 80}]")
		for _, status := range planFailures {
			addr := failing(t, s.east.HTTP, status, "/plan", "/drain/plan")
			s.Must("drain shop 127.1.0.1 -n prod --allow unknown-result" + addr)
			s.Must("drain -m zone=a -n prod")
			for _, line := range []string{
				"undrain -m zone=a -n prod", "undrain shop 127.1.0.1 -n prod", "set shop 127.1.0.1 -n prod --weight 2", "apply -f m",
				"deregister db 127.1.0.9 -n prod --allow unknown-result",
			} {
				s.says(line+addr, 0, "It is unknown whether all services stay available")
			}
			s.Must("drain --ip 127.1.0.1 -n prod")
			s.Must("undrain --ip 127.1.0.1 -n prod" + addr)
			s.hasDisabled("-n prod", 0)
		}
	})
}

func TestBaselineNode_GivesTheSameStopsAndDrainsAHost(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		older := baselineNode(t, s.east.HTTP)
		s.Must("services set shop -n prod --min-instances 2")
		s.write("m", manifestHeader+"standingDrains: [{namespace: prod, select: [metadata.zone=a]}]")
		for _, line := range []string{"drain shop 127.1.0.1 -n prod -y", "drain --ip 127.1.0.1 -n prod -y", "drain -m zone=a -A -y", "apply -f m -y", "deregister shop 127.1.0.1 -n prod"} {
			s.says(line+older, cli.ExitFailure, "--allow below-minimum")
		}
		s.hasDisabled("-n prod", 0)
		s.says("drain --ip 127.1.0.1 -A --allow below-minimum,outage --wait"+older, 0, "shop +127.1.0.1:80 +DEFAULT +drained")
		s.hasDisabled("-n prod", 1)
		s.says("undrain --ip 127.1.0.1 -A --wait"+older, 0, "drain ended")
		s.hasDisabled("-A", 0)
	})
}

func TestEvacuation_ReportsAnUnmatchedSelectorOnlyIfNoNamespaceMatches(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		for _, line := range []string{"drain" + guarded, "undrain"} {
			r := s.Exec(line + " -A --inside 127.1.0.0/16 --wait")
			if r.Code != 0 || strings.Contains(r.Stderr, "No instance matches") {
				t.Errorf("%s: %+v", line, r)
			}
		}
		s.Must("drain -A --inside 127.9.0.0/16 --yes")
		s.says("drain -A --inside 127.9.0.0/16 --yes --wait", 0, "namespace public, namespace west: No instance matches the selector")
	})
}

func TestApply_ARefusedDryRunPromisesNothing(t *testing.T) {
	withTwoNetworks(t, func(t *testing.T, s twoSites) {
		s.write("m", manifestHeader+"standingDrains: [{namespace: prod, select: [all]}]")
		s.says("apply -f m --dry-run", 0, "Would apply 1 change")
		s.says("apply -f m --dry-run --require-serving", cli.ExitFailure, "Would refuse 1 change")
		s.neverSays("apply -f m --dry-run --require-serving", "Would apply")
	})
}

// wantHosts asks as a v1 consumer does, and counts the instances that it would call.
func (s twoSites) wantHosts(query string, want int) {
	s.T.Helper()
	a, err := s.east.Call(http.MethodGet, "/nacos/v1/ns/instance/list?healthyOnly=true&serviceName="+query, "", "User-Agent: Nacos-Java-Client:v1.4.6")
	if err != nil || strings.Count(a.Body, `"healthy":true`) != want {
		s.T.Errorf("%s: want %d instances, got %+v, %v", query, want, a, err)
	}
}

// asNacos14 makes v1 lists show the instances of a service as healthy if none is.
func asNacos14(o *server.Options) { o.V1Compat = "1.4" }

func TestRequireServing_KeepsTheUnhealthyInstancesThatConsumersStillGet(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		for _, instance := range []string{"db 127.1.0.7:1", "db 127.1.0.8:1", "unused 127.1.0.9:1", "pay 127.1.0.9:1 --cluster B"} {
			s.Must("register --persistent " + instance)
		}
		time.Sleep(time.Minute) // their probes fail
		s.says("instances db", 0, "(?s)unhealthy.*unhealthy")
		s.wantHosts("db", 2)
		s.wantHosts("pay&clusters=B", 1)
		s.says("drain unused 127.1.0.9"+guarded, 0, "Drained")
		s.says("drain db 127.1.0.7"+guarded, 0, "Drained")

		const refused = "protect threshold(?s:.*)nothing was changed"
		for _, line := range []string{"drain db 127.1.0.8 -y", "deregister db 127.1.0.8", "drain --inside 127.1.0.8/32", "drain pay 127.1.0.9 --cluster B"} {
			s.says(line+" --require-serving", cli.ExitFailure, refused)
		}
		s.wantHosts("db", 1)
		s.wantHosts("pay&clusters=B", 1)
		s.says("drain db 127.1.0.8 --yes", cli.ExitFailure, refused)
		s.says("drain db 127.1.0.8 --allow outage", 0, "protect threshold")
		s.wantHosts("db", 0)
	}, asNacos14)
}

func TestRequireServing_CountsTheUnhealthyInstancesOfASource(t *testing.T) {
	withFailover(t, func(t *testing.T, s twoSites) {
		s.Must("register --persistent tax 127.1.0.9:1 --cluster B")
		s.Must("register --persistent tax 127.2.0.9:1 --cluster B --context west")
		time.Sleep(time.Minute) // their probes fail
		s.wantHosts("tax&clusters=B", 1)
		s.says("drain tax 127.1.0.9 --cluster B"+guarded, 0, "Drained")
		s.wantHosts("tax&clusters=B", 1)
	}, asNacos14)
}
