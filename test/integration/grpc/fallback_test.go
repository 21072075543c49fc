package grpc

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// atDev makes a wait one for the only instance of dev.
const atDev = "&namespace=dev&instance=10.0.1.1:80"

func (s *shop) change(line, body string) {
	s.t.Helper()
	method, target, _ := strings.Cut(line, " ")
	native[apiv1.Result](s.t, s.via, method, target, body)
}

// fallBack leaves the shop only the instance that toggle drains, and lets it borrow one from dev.
func (s *shop) fallBack() {
	s.via.MustRegister("shop", "10.0.1.1", 80, lastingMetadata, "namespaceId=dev")
	s.change("DELETE /instance?service=shop&ip=10.0.0.2&port=80", "")
	s.change("PUT /fallback?namespace=public", `{"sources":["dev"]}`)
}

func (s *shop) rollout(target string) apiv1.Rollout {
	s.t.Helper()
	return native[apiv1.Rollout](s.t, s.via, http.MethodGet, target+"&timeout=2s", "")
}

func TestFallback_AWaitAtTheSourceCoversThoseWhoBorrow(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		s.fallBack()
		s.subscribe(python3, 1, "")
		s.poll("poller", 2, "")
		s.toggle()
		s.wait("2s", toggled, "waiting 1/2 poll_due")
		s.poll("poller", 2, "")
		s.wait("2s", toggled, "done 2/2")
		if r := s.wait("0s", "&instance=10.0.1.1:80", "failed 0/2 instance_served instance_served"); !strings.Contains(r.Failure, "comes from a fallback to dev") {
			t.Error(r.Failure)
		}

		plan := native[apiv1.DrainPlan](t, s.via, http.MethodGet, "/drain/plan?namespace=dev&ip=10.0.1.1", "")
		if plan.Services[0].Consumers != 2 || len(plan.Switches) != 1 || len(plan.KeepOldList) != 1 || plan.KeepOldList[0].Agent != python3 {
			t.Errorf("%+v", plan)
		}
		s.change("PUT /drain?namespace=dev&service=shop&ip=10.0.1.1&port=80", "")
		s.wait("2s", atDev, "failed 0/2 poll_due keeps_old_list")
		s.toggle()
		s.wait("2s", atDev, "waiting 1/2 poll_due")
		s.via.MustRegister("shop", "10.0.1.1", 80, lastingMetadata) // the same address, as an own instance
		s.poll("poller", 2, "")
		s.wait("2s", atDev, "done 2/2")
	})
}

func TestFallback_AWaitFailsForAnOwnInstanceThatIsOnlyHidden(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.fallBack()
		s.change("PUT /override?service=shop&ip=10.0.0.1&port=80", `{"weight":0}`)
		if r := s.wait("0s", toggled, "failed 0/0"); strings.Contains(r.Failure, "fallback") {
			t.Error(r.Failure)
		}
	})
}

func TestFallback_AStandingDrainNamesBorrowedInstances(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.fallBack()
		s.subscribe(python3, 0, "")
		for term, escapes := range map[string]bool{"all": false, "network=10.0.0.0/24": false, "network=10.0.0.0/8": true} {
			plan := native[apiv1.StandingDrainPlan](t, s.via, http.MethodGet, "/standing-drain/plan?select="+term, "")
			s.change("PUT /standing-drain?select="+term, "")
			r := s.rollout("/standing-drain/wait?select=" + term)
			if plan.Services[0].FallsBackTo != "dev" || r.Done == escapes || r.Failure != plan.Escapes || strings.Contains(r.Failure, "10.0.1.1:80 of shop from dev") != escapes {
				t.Errorf("%s: %+v\n%+v", term, plan, r)
			}
			s.change("DELETE /standing-drain?select="+term, "")
		}
	})
}

func TestFallback_ItsRemovalDoesNotReachAnSDKThatIgnoresEmptyLists(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, cluster.Idle)
		s.fallBack()
		s.change("DELETE /instance?service=shop&ip=10.0.0.1&port=80", "")
		python := s.subscribe(python3, 1, "")
		unserved := s.subscribe(python3, 2, "elsewhere")
		const route = "/fallback/wait?namespace=public"
		if set, early := s.rollout(route+"&source=dev"), s.rollout(route); !set.Done || set.Total != 2 || early.Done || early.Failure == "" {
			t.Errorf("%+v\n%+v", set, early)
		}
		plan := native[apiv1.FallbackPlan](t, s.via, http.MethodGet, "/fallback/plan?namespace=public", "")
		s.change("DELETE /fallback?namespace=public", "")
		s.change("PUT /drain?namespace=dev&service=shop&ip=10.0.1.1&port=80", "")
		for range 2 { // also when the empty service has been cleaned up
			if r := s.rollout(route); plan.KeepOldListTotal != 1 || r.Done || !strings.Contains(r.Failure, "empty for 1 of") {
				t.Errorf("%+v\n%+v", plan, r)
			}
			if r := s.rollout("/subscribers/wait?service=shop" + atDev); r.Done {
				t.Errorf("at the former source: %+v", r)
			}
			unserved.Close()
			for range 40 {
				time.Sleep(5 * time.Second)
				python.OK("HealthCheckRequest", "{}")
			}
		}
	})
}

func TestFallback_OnlyAServiceThatNobodyServesIsDown(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		problems := func(want string) {
			t.Helper()
			time.Sleep(3 * time.Second)
			got := ""
			for _, p := range native[apiv1.Problems](t, s.via, http.MethodGet, "/problems", "").Items {
				got += fmt.Sprintln(p.Kind, p.Namespace, p.Cause, p.Consumers)
			}
			if got != want {
				t.Errorf("problems %q, want %q", got, want)
			}
		}
		s.fallBack()
		s.poll("poller", 0, "")
		s.toggle()
		problems("")
		outages := native[apiv1.Changes](t, s.via, http.MethodGet, "/changes?kind=outage", "").Items
		needs := native[apiv1.Graph](t, s.via, http.MethodGet, "/graph?namespace=dev&service=shop", "").Dependents
		if len(outages) > 0 || len(needs) != 1 || !strings.HasSuffix(needs[0].Name, " (public)") {
			t.Errorf("outages %+v, dependents of the source %+v", outages, needs)
		}
		s.change("PUT /service/minimum?service=shop", `{"minInstances":1}`)
		problems("degraded public below_minimum 1\n")
		if metric := `rollcall_fsm_borrowed_services{namespace="public",source="dev"} 1`; !strings.Contains(s.via.Metrics(t), metric) {
			t.Error("no metric", metric)
		}
		s.change("DELETE /service/minimum?service=shop", "")
		s.change("PUT /drain?namespace=dev&service=shop&ip=10.0.1.1&port=80", "")
		problems("down dev disabled 1\ndown public source_down 1\n")
		s.change("DELETE /drain?namespace=dev&service=shop&ip=10.0.1.1&port=80", "")
		s.change("DELETE /fallback?namespace=public", "")
		problems("down public borrowing_ended 1\n")
	})
}

func TestFallback_AFormerBorrowerFailsAWaitOnlyAtItsEndAndUntilItRestarts(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.fallBack()
		s.toggle()
		python := s.subscribe(python3, 0, "")
		s.poll("poller", 0, "&namespaceId=dev")
		s.change("DELETE /fallback?namespace=public", "")
		s.change("PUT /drain?namespace=dev&service=shop&ip=10.0.1.1&port=80", "")
		s.wait("2s", atDev, "waiting 0/2 poll_due keeps_old_list")
		s.poll("poller", 0, "&namespaceId=dev")
		s.wait("2s", atDev, "failed 1/2 keeps_old_list")
		python.Close()
		s.subscribe(python3, 0, "")
		s.wait("5s", atDev, "done 1/1 -replaced")
	})
}
