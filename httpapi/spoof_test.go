package httpapi

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// forwardedHeaders say that a request came from somewhere else, as proxies do and anybody can.
var forwardedHeaders = []http.Header{
	{"X-Forwarded-For": {"10.9.9.9"}}, {"X-Forwarded-For": {"10.9.9.9, 127.0.0.1", "10.9.9.8"}}, {"X-Real-Ip": {"10.9.9.9"}},
	{"Forwarded": {"for=10.9.9.9;proto=http"}}, {"X-Appengine-Remote-Addr": {"10.9.9.9"}}, {"Cf-Connecting-Ip": {"10.9.9.9"}},
}

// TestSpoofedClientAddress_IsNotBelieved: a framework believed X-Forwarded-For, so that
// whom pushes went to, what the log said and whom limits met could be made up
// (gin-gonic/gin #2473, #1245, #1684; alibaba/nacos #5406, #10233).
func TestSpoofedClientAddress_IsNotBelieved(t *testing.T) {
	t.Parallel()
	for _, h := range forwardedHeaders {
		p := &fakePusher{}
		var log strings.Builder
		s, _ := newTestServer(t, func(o *Options) {
			o.Pusher, o.AccessLogEvery = p, 1
			o.Logger = hclog.New(&hclog.LoggerOptions{Level: hclog.Debug, Output: &log})
		})
		req := httptest.NewRequest(http.MethodGet, listPath+"&udpPort=7000", nil)
		req.RemoteAddr, req.Header = "10.1.1.1:5555", h.Clone()
		req.Header.Set("User-Agent", "Nacos-Java-Client:v1.4.7")
		s.Handler().ServeHTTP(httptest.NewRecorder(), req)
		if len(p.subs) != 1 || p.subs[0].Addr != netip.MustParseAddrPort("10.1.1.1:7000") {
			t.Errorf("%v: pushes go to %+v", h, p.subs)
		}
		if text := log.String(); strings.Contains(text, "10.9.9") || !strings.Contains(text, "10.1.1.1:5555") {
			t.Errorf("%v: the log says %s", h, text)
		}
	}
}

// The wait after wrong passwords is for the peer, whatever it calls itself.
func TestSpoofedClientAddress_EscapesNoLimit(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	login := func(password string, h http.Header) *httptest.ResponseRecorder {
		req := httptest.NewRequest(http.MethodPost, request.AuthPrefix+"/login?username=alice&password="+password, nil)
		req.RemoteAddr, req.Header = "192.0.2.7:1", h
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, req)
		return w
	}
	start := time.Now()
	for i := range 8 {
		if w := login("guess", forwardedHeaders[i%len(forwardedHeaders)]); w.Code != http.StatusForbidden {
			t.Fatalf("wrong password: %d %s", w.Code, w.Body)
		}
	}
	if took := time.Since(start); took < 1750*time.Millisecond { // waits of 250, 500 and 1000 ms after five
		t.Errorf("eight wrong passwords were answered after %s", took)
	}
}

// What a trusted proxy says counts, read from its end: a client that writes the header
// itself escapes nothing, and slows nobody else behind that proxy.
func TestForwardedAddress_OfATrustedProxyAlone(t *testing.T) {
	t.Parallel()
	proxies, err := auth.ParseProxies([]string{"192.0.2.0/24"})
	if err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	s, _ := newGuardedServer(t, func(o *Options) {
		o.Proxies, o.Logger = proxies, hclog.New(&hclog.LoggerOptions{Level: hclog.Warn, Output: &log})
	})
	for i, tc := range []struct{ peer, forwarded string }{
		{"192.0.2.7:1", "10.9.9.1, 203.0.113.1"}, {"192.0.2.8:1", "10.9.9.2, 203.0.113.1, 192.0.2.9"}, {"192.0.2.7:1", "10.9.9.3,203.0.113.1:99"},
		{"192.0.2.7:1", "203.0.113.1"}, {"203.0.113.1:1", "203.0.113.2"},
	} {
		req := httptest.NewRequest(http.MethodPost, request.AuthPrefix+"/login?username=alice&password=guess", nil)
		req.RemoteAddr, req.Header = tc.peer, http.Header{"X-Forwarded-For": {tc.forwarded}}
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, req)
		if w.Code != http.StatusForbidden {
			t.Fatalf("wrong password: %d %s", w.Code, w.Body)
		}
		if slowed := strings.Contains(log.String(), "address=203.0.113.1 "); slowed != (i == 4) {
			t.Errorf("after %d wrong passwords the log says %s", i+1, log.String())
		}
	}
}

// TestScriptInErrorText_IsNeverMarkup: an error page repeated a parameter as HTML
// (alibaba/nacos #1717, #7359, #3125).
func TestScriptInErrorText_IsNeverMarkup(t *testing.T) {
	t.Parallel()
	s, _ := newTestServer(t, nil)
	const script = "%3Cscript%3Ealert(1)%3C/script%3E"
	for _, target := range []string{
		request.NamingPrefix + "/instance/list?serviceName=" + script, request.NamingPrefix + "/instance/list?serviceName=a&namespaceId=" + script,
		request.NamingPrefix + "/instance/list?serviceName=a&clusters=" + script, request.NamingPrefix + "/instance?serviceName=a&ip=" + script + "&port=1",
		request.NamingPrefix + "/instance/list?serviceName=a&minIndex=" + script, request.NamingPrefix + "/service?serviceName=" + script, request.NamingPrefix + "/" + script,
		"/nacos/" + script, "/" + script, request.V2NamingPrefix + "/instance?serviceName=" + script, request.V2NamingPrefix + "/" + script,
		request.ConsolePrefix + "/namespaces?show=all&namespaceId=" + script, "/api/v1/watch?service=" + script + "&index=" + script,
		request.NamingPrefix + "/service/list?pageNo=" + script + "&pageSize=1", request.NamingPrefix + "/instance/list?serviceName=a&env=" + script + "&udpPort=" + script,
	} {
		for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodDelete, "BREW"} {
			for _, accept := range []string{"", "text/html,application/xhtml+xml;q=0.9,*/*;q=0.8", "text/html", "application/json"} {
				req := httptest.NewRequest(method, target, nil)
				req.Header.Set("Accept", accept)
				w := httptest.NewRecorder()
				s.Handler().ServeHTTP(w, req)
				kind := w.Header().Get("Content-Type")
				if w.Header().Get("X-Content-Type-Options") != "nosniff" || kind == "" {
					t.Errorf("%s %s, accepting %q: type %q, headers %v", method, target, accept, kind, w.Header())
				}
				if strings.HasPrefix(kind, "text/html") && strings.Contains(w.Body.String(), "<script") {
					t.Errorf("%s %s, accepting %q: %s", method, target, accept, w.Body)
				}
			}
		}
	}
}
