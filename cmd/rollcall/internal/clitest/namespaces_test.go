package clitest_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/server"
)

// dependentsOfOld make one thing each that depends on the namespace old. The pattern is how a stop names it.
var dependentsOfOld = map[string]struct {
	lines   []string
	pattern string
}{
	"draft":        {[]string{"configs set a.yaml -f orders.yaml -n old --draft"}, `drafts.*: \d+ by admin`},
	"history":      {[]string{"configs set b.yaml -f orders.yaml -n old", "configs delete b.yaml -n old --yes"}, `histories.*: old/DEFAULT_GROUP/b.yaml`},
	"permission":   {[]string{"accounts grant shop old:*:* rw"}, `permissions.*: rw on old:\*:\* for shop`},
	"token":        {[]string{"tokens create team old rw"}, `API tokens.*: team`},
	"shared token": {[]string{"tokens create both old,prod rw"}, `API tokens.*: both`},
	"fallback":     {[]string{"namespaces set lab --fallback old,prod --yes"}, `fallbacks.*: lab`},
}

var nacosNamespaceRoutes = []string{"/nacos/v1/console/namespaces", "/nacos/v2/console/namespace", "/nacos/v3/admin/core/namespace"}

func (s *site) makeOld(dependents ...string) {
	s.Must("namespaces set old")
	for _, kind := range dependents {
		runs(dependentsOfOld[kind].lines...)(s)
	}
}

func (s *site) wantOld(exists bool) {
	s.T.Helper()
	if strings.Contains(s.Must("namespaces -o name"), "old") != exists {
		s.T.Errorf("old should exist: %t", exists)
	}
}

func (s *site) deleteAs(user, target string, status int, text string) (body string) {
	s.T.Helper()
	answer, err := s.cluster.Members()[0].Call(http.MethodDelete, target, "", "Username: "+user, "Password: "+shopPassword)
	if err != nil || answer.Status != status || !strings.Contains(answer.Body, text) {
		s.T.Errorf("DELETE %s: %v %v, want %d and %q", target, answer, err, status, text)
	}
	return answer.Body
}

func (s *site) wantNothingOfOld() {
	s.T.Helper()
	for _, line := range []string{"export", "tokens -o json", "configs drafts -A -o json", "configs changes -A -o json"} {
		if shown := s.Must(line); strings.Contains(strings.ReplaceAll(shown, "hold", ""), "old") {
			s.T.Errorf("%s still shows the namespace: %s", line, shown)
		}
	}
}

func TestNamespaceDelete_NamesEachDependentAndStops(t *testing.T) {
	atSite(t, nil, func(s *site) {
		for kind, dependent := range dependentsOfOld {
			s.makeOld(kind)
			s.says("namespaces delete old", cli.ExitFailure, "Stop dependents: .*"+dependent.pattern+"(?s:.*)--allow dependents")
			s.deleteAs("admin", "/api/v1/namespace?namespace=old", http.StatusConflict, "allow=dependents")
			s.wantOld(true)
			s.Must("namespaces delete old --allow dependents")
			s.wantNothingOfOld()
		}
		s.wantTokens("both")
		s.says("namespaces", 0, `lab .* prod \(`)
		s.says("export", 0, `prod:\*:\*`)
	})
}

func TestNamespaceDelete_SaysFirstThatANamespaceIsInUse(t *testing.T) {
	atSite(t, nil, func(s *site) {
		s.says("namespaces delete prod", cli.ExitFailure, "^[^\n]*namespace holds 1 service")
		s.says("namespaces delete prod --allow dependents", cli.ExitFailure, "namespace holds 1 service")
		s.says("export", 0, `prod:\*:\*`)
	})
}

func TestNamespaceDelete_EndsTheAccessToANamespaceWithoutARecord(t *testing.T) {
	atSite(t, nil, func(s *site) {
		s.Must("tokens create team old rw")
		s.says("namespaces delete old", cli.ExitFailure, "API tokens.*: team")
		s.Must("namespaces delete old --allow dependents")
		s.wantTokens()
	})
}

func TestNamespaceDelete_NamesNothingToOtherUsers(t *testing.T) {
	atSite(t, nil, func(s *site) {
		s.makeOld("permission", "token")
		body := s.deleteAs("shop", "/api/v1/namespace?namespace=old", http.StatusForbidden, "")
		r := s.Exec("namespaces delete old --user shop")
		if r.Code != cli.ExitDenied || strings.Contains(body+r.Stderr, "team") {
			s.T.Errorf("%s, and %+v", body, r)
		}
	})
}

func TestNamespaceDelete_OfNacosEndsAccessButSparesDraftsFallbacksAndTokens(t *testing.T) {
	atSite(t, nil, func(s *site) {
		for _, route := range nacosNamespaceRoutes {
			target := route + "?namespaceId=old"
			s.makeOld("history", "permission", "draft")
			s.deleteAs("admin", target, http.StatusBadRequest, "rollcall namespaces delete old")
			s.Must("configs discard " + draftID(s.Shell) + " -n old --yes")
			s.makeOld("fallback")
			s.deleteAs("admin", target, http.StatusBadRequest, "rollcall namespaces delete old")
			s.Must("namespaces set lab --fallback prod --yes")
			s.makeOld("token")
			s.deleteAs("admin", target, http.StatusBadRequest, "token team")
			s.Must("tokens revoke team --yes")
			s.deleteAs("admin", target, http.StatusOK, "true")
			s.wantNothingOfOld()
		}
		s.says("audit -o json", 0, `(?s)namespace\.delete.*rw on old:\*:\* for shop`)
	})
}

func TestNamespaceDelete_DuringAnUpgradeRefusesToLeaveAccessBehind(t *testing.T) {
	atSite(t, func(o *server.Options) { o.MaxFeatureLevel = command.LevelNamespaceAccess - 1 }, func(s *site) {
		s.says("namespaces delete prod", cli.ExitFailure, "namespace holds 1 service")
		exportsThen()(s)
		s.makeOld("token")
		for _, line := range []string{"namespaces delete old", "apply -f all.yaml --prune --dry-run"} {
			s.says(line+" --allow dependents", cli.ExitFailure, "team.*finish the upgrade")
		}
		for _, route := range nacosNamespaceRoutes {
			s.deleteAs("admin", route+"?namespaceId=old", http.StatusBadRequest, "finish the upgrade")
		}
		s.Must("tokens revoke team --yes")
		s.makeOld("draft")
		s.deleteAs("admin", nacosNamespaceRoutes[0]+"?namespaceId=old", http.StatusBadRequest, "draft")
		s.Must("namespaces delete old --allow dependents")
		s.wantNothingOfOld()
	})
}

func TestNamespaceDelete_StopsAtANodeWithoutThePlan(t *testing.T) {
	atSite(t, nil, func(s *site) {
		s.makeOld()
		older := failing(s.T, s.cluster.Members()[0].HTTP, http.StatusNotFound, "/namespace/plan")
		s.says("namespaces delete old"+older, cli.ExitFailure, "too old to name(?s:.*)--allow dependents")
		s.Must("namespaces delete old --allow dependents" + older)
		s.wantOld(false)
	})
}

func TestNamespaceDelete_EndsOnlyItsOwnSubscriptionsOfASharedToken(t *testing.T) {
	atSite(t, nil, func(s *site) {
		s.makeOld()
		token := strings.TrimSpace(s.Must("tokens create both old,prod r"))
		subscribers := map[string]*grpcclient.Client{}
		for _, namespace := range []string{"old", "prod"} {
			client := grpcclient.Dial(s.T, "127.0.0.1:9848")
			client.Headers = bearer(token)
			client.OK("SubscribeServiceRequest", grpcclient.Object{"namespace": namespace, "serviceName": "orders", "subscribe": true})
			subscribers[namespace] = client
		}
		s.Must("namespaces delete old --allow dependents")
		time.Sleep(5 * time.Second)
		if !subscribers["old"].Gone() || subscribers["prod"].Gone() {
			s.T.Errorf("the subscriber of old is gone: %t, and that of prod: %t", subscribers["old"].Gone(), subscribers["prod"].Gone())
		}
	})
}

func TestApply_PruningANamespaceStopsAtWhatTheFileDoesNotDelete(t *testing.T) {
	atSite(t, nil, func(s *site) {
		s.Must("namespaces set lab --fallback prod --yes")
		exportsThen()(s)
		s.makeOld("permission", "fallback")
		s.Must("apply -f all.yaml --prune --yes")
		s.wantNothingOfOld()

		s.makeOld("permission", "token")
		for _, flag := range []string{"--dry-run", "--yes"} {
			s.says("apply -f all.yaml --prune "+flag, cli.ExitFailure, "changed.\nStop dependents: .*: team\nTo go on")
		}
		s.says("export", 0, `old:\*:\*`)
		s.Must("apply -f all.yaml --prune --yes --allow dependents")
		s.wantNothingOfOld()
	})
}
