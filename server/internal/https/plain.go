package https

import (
	"context"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// plainGate notes who sends plain HTTP to a port with a certificate, and refuses them if it is strict.
// The fast path passes here too, so a request that is served allocates nothing.
type plainGate struct {
	next    http.Handler
	strict  bool
	probes  []string
	clients *mistakes.Log
}

// streamNotice is how often a stream in plain text is noted again, since a caller is remembered only for some minutes.
const streamNotice = time.Minute

// ServeHTTP implements http.Handler.
func (g *plainGate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.TLS != nil:
		if channelOf(r) == mistakes.OverLogin {
			g.clients.SecureLogin(clientOf(r))
		}
	case slices.Contains(g.probes, r.URL.Path):
	case g.strict:
		note(r, g.clients.RefusePlain)
		w.Header().Set("Connection", "close")
		http.Error(w, apiv1.RequiresTLS, http.StatusForbidden)
		return
	default:
		note(r, g.clients.ServePlain)
		if strings.HasSuffix(r.URL.Path, "/api/v1/watch") {
			ctx, stop := context.WithCancel(r.Context())
			client := clientOf(r)
			var noting sync.WaitGroup
			noting.Go(func() { g.noteUntilDone(ctx, client) })
			defer noting.Wait()
			defer stop()
		}
	}
	g.next.ServeHTTP(w, r)
}

func (g *plainGate) noteUntilDone(ctx context.Context, client mistakes.Client) {
	for clock.Sleep(ctx, streamNotice) {
		g.clients.ServePlain(client, mistakes.OverHTTP)
	}
}

// note leaves out doctor, which would otherwise report its own requests.
func note(r *http.Request, record func(mistakes.Client, mistakes.Channel)) {
	if client := clientOf(r); client.Agent != apiv1.DoctorAgent {
		record(client, channelOf(r))
	}
}

// clientOf ignores X-Forwarded-For, because behind a proxy it is the proxy that sends plain text.
func clientOf(r *http.Request) mistakes.Client {
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	return mistakes.Client{Host: host, App: appOf(r), Agent: first(r.Header["User-Agent"])}
}

func channelOf(r *http.Request) mistakes.Channel {
	if strings.HasSuffix(r.URL.Path, "/login") && strings.Contains(r.URL.Path, "/auth/") { // the routes of Nacos
		return mistakes.OverLogin
	}
	return mistakes.OverHTTP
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
