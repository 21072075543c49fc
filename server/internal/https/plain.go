package https

import (
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// plainGate notes who sends plain HTTP to a port with a certificate, and refuses them if it is strict.
// The fast path passes here too, so a request that is served allocates nothing.
type plainGate struct {
	next    http.Handler
	strict  bool
	probes  []string
	clients *mistakes.Log
}

// ServeHTTP implements http.Handler.
func (g *plainGate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.TLS != nil || slices.Contains(g.probes, r.URL.Path) {
		g.next.ServeHTTP(w, r)
		return
	}
	g.note(r)
	if g.strict {
		w.Header().Set("Connection", "close")
		http.Error(w, apiv1.RequiresTLS, http.StatusForbidden)
		return
	}
	g.next.ServeHTTP(w, r)
}

func (g *plainGate) note(r *http.Request) {
	// Behind a proxy it is the proxy that sends plain text, so X-Forwarded-For does not count.
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	client := mistakes.Client{Host: host, App: appOf(r), Agent: first(r.Header["User-Agent"])}
	over := mistakes.OverHTTP
	if strings.HasSuffix(r.URL.Path, "/login") && strings.Contains(r.URL.Path, "/auth/") { // the routes of Nacos
		over = mistakes.OverLogin
	}
	switch {
	case client.Agent == apiv1.DoctorAgent:
	case g.strict:
		g.clients.RefusePlain(client, over)
	default:
		g.clients.ServePlain(client, over)
	}
}

// appOf is the application's name as SDKs send it, still escaped. The body is left to the handler.
func appOf(r *http.Request) string {
	for parameter := range strings.SplitSeq(r.URL.RawQuery, "&") {
		if app, found := strings.CutPrefix(parameter, "app="); found {
			return app
		}
	}
	return first(r.Header["Client-Appname"])
}

func first(values []string) string {
	if len(values) == 0 {
		return ""
	}
	return values[0]
}
