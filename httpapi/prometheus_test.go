package httpapi

import (
	"encoding/json"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestPrometheusRoutes_ListWhatTheCallerMayRead(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	admin, alice := tokenOf(t, s, "admin"), tokenOf(t, s, "alice")
	for _, query := range []string{
		"serviceName=hidden&ip=10.0.0.1&clusterName=east&metadata=" + url.QueryEscape(`{"a.b-c":"1","2x":"2","k8s/é":"3"}`),
		"namespaceId=dev&serviceName=a&ip=10.0.0.2&enabled=false", "namespaceId=dev&serviceName=G@@a&ip=::1",
		"namespaceId=dev&serviceName=b&ip=10.0.0.3&healthy=false",
	} {
		wantAnswer(t, ask(s, "POST", "/nacos/v1/ns/instance?port=80&"+query, admin), http.StatusOK, "ok")
	}
	list := func(path, token string) (groups []apiv1.TargetGroup) {
		w := ask(s, "GET", "/nacos/prometheus"+path, token)
		if json.Unmarshal(w.Body.Bytes(), &groups) != nil || groups == nil || w.Header().Get("Content-Type") != "application/json" {
			t.Fatalf("%s: %d %v %s", path, w.Code, w.Header(), w.Body)
		}
		return groups
	}
	dev := []string{"10.0.0.2:80", "10.0.0.3:80", "[::1]:80"}
	for path, want := range map[string][]string{
		"": dev, "/namespaceId/dev": dev, "/namespaceId/dev/": dev, "/namespaceId/dev/service/a": {"10.0.0.2:80", "[::1]:80"},
		"/namespaceId/dev/service/absent": nil, "/namespaceId/public": nil,
	} {
		var got []string
		for _, group := range list(path, alice) {
			got = append(got, group.Targets...)
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%q: %v, want %v", path, got, want)
		}
	}
	want := []apiv1.TargetGroup{{Targets: []string{"10.0.0.1:80"},
		Labels: map[string]string{"__meta_clusterName": "east", "a_b_c": "1", "_2x": "2", "k8s__": "3"}}}
	if got := list("/namespaceId/public", admin); !reflect.DeepEqual(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// nativeState completes a Reader with the methods that discovery does not call.
type nativeState struct {
	Reader
	uncalled
}

type uncalled struct{ native.State }

type noLinks struct{ native.Linker }

func (noLinks) Status() apiv1.Links { return apiv1.Links{} }

// Prometheus drops its targets after an empty list, and keeps them after an error.
func TestDiscovery_RefusesACallerWhoMayReadNothingOfWhatItNames(t *testing.T) {
	t.Parallel()
	const sd, nacos = "/api/v1/sd?", "/nacos/prometheus"
	for _, c := range []struct {
		resource, action string
		allowed, refused []string
	}{
		{"a:*:*", "r", []string{sd, sd + "namespace=a", sd + "service=s", nacos, nacos + "/namespaceId/a/service/s"},
			[]string{sd + "namespace=b", sd + "namespace=public&service=s", nacos + "/namespaceId/b"}},
		{"a:*:*", "w", nil, []string{sd, sd + "namespace=a", nacos}},
		{"a:*:config/*", "r", nil, []string{sd, sd + "namespace=a", nacos}},
		{":G:naming/s", "r", []string{sd, sd + "namespace=public", sd + "group=G", sd + "service=G@@s", nacos + "/namespaceId/public/service/s"},
			[]string{sd + "group=H", sd + "service=t", sd + "service=H@@s", nacos + "/namespaceId/public/service/t"}},
		{"a*:G*:naming/s*", "r", []string{sd, sd + "namespace=ab", sd + "service=st"}, []string{sd + "namespace=b", sd + "service=t"}},
		{"*:naming/s", "r", []string{sd, sd + "namespace=b&group=G"}, []string{sd + "service=t"}},
	} {
		s, f := newGuardedServer(t, func(o *Options) {
			o.Native = (&native.API{State: nativeState{Reader: o.Reader}, Links: noLinks{}}).Endpoints()
		})
		alice, _ := f.Accounts().User("alice")
		for _, change := range []command.Command{
			command.UserCreate{User: account.User{Name: "scraper", Hash: alice.Hash}},
			command.RoleAdd{Binding: account.RoleBinding{Role: "scraping", User: "scraper"}},
			command.PermissionAdd{Permission: account.Permission{Role: "scraping", Resource: c.resource, Action: c.action}},
		} {
			if _, err := f.Propose(t.Context(), change); err != nil {
				t.Fatal(err)
			}
		}
		for status, targets := range map[int][]string{http.StatusOK: c.allowed, http.StatusForbidden: c.refused} {
			for _, target := range targets {
				if w := ask(s, "GET", target, tokenOf(t, s, "scraper")); w.Code != status {
					t.Errorf("%s %s: %s: %d %s, want %d", c.resource, c.action, target, w.Code, w.Body, status)
				}
			}
		}
	}
}
