package httpapi

import (
	"net/http"
	"testing"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

func TestAuth_RouteFindsItsOwnResource(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	config := func(r *request.Context) auth.Resource { return auth.Config(r.Optional("tenant", ""), "G", "shown") }
	service := func(*request.Context) auth.Resource { return auth.Resource{Group: "G", Service: "shown"} }
	s.routes = []request.Route{
		request.Get("/config", request.Reads.On(config), (*request.Context).OK),
		request.Get("/service", request.Reads.On(service), (*request.Context).OK),
		request.Post("/service", request.Write.On(service), (*request.Context).OK),
		request.Get("/unfinished", request.Access{Right: request.RightResource}, (*request.Context).OK),
	}
	s.engine = s.newEngine()
	for _, tc := range []struct {
		user, method, target string
		want                 int
	}{
		{"alice", http.MethodGet, "/config?tenant=dev", http.StatusOK},
		{"alice", http.MethodGet, "/config?namespaceId=dev", http.StatusForbidden},
		{"alice", http.MethodGet, "/service", http.StatusOK},
		{"alice", http.MethodPost, "/service", http.StatusForbidden},
		{"alice", http.MethodGet, "/unfinished?namespaceId=dev", http.StatusForbidden},
		{"admin", http.MethodGet, "/unfinished", http.StatusOK},
	} {
		if w := ask(s, tc.method, tc.target, tokenOf(t, s, tc.user)); w.Code != tc.want {
			t.Errorf("%s: %s %s is %d, want %d", tc.user, tc.method, tc.target, w.Code, tc.want)
		}
	}
}
