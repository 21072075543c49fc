package httpapi

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// HEAD was 404 on the probes, of which some load balancers ask nothing else, and 501 on the
// rest.
func TestHead_IsGetWithoutABody(t *testing.T) {
	t.Parallel()
	s, f := newTestServer(t, func(o *Options) { o.Watcher = &fakeWatch{closed: make(chan struct{})} })
	if _, err := f.Propose(t.Context(), put("svc", "10.0.0.1", "DEFAULT", true)); err != nil {
		t.Fatal(err)
	}
	base := "http://" + startServer(t, s)
	client := &http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DisableCompression: true}}
	defer client.CloseIdleConnections()
	send := func(method, path string) (*http.Response, string) {
		t.Helper()
		req, err := http.NewRequest(method, base+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := client.Do(req)
		if err != nil {
			t.Fatalf("%s %s: %v", method, path, err)
		}
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatalf("%s %s: %v", method, path, err)
		}
		return resp, string(text)
	}
	for _, rt := range registryRoutes(s) {
		if rt.Method != http.MethodGet {
			continue
		}
		path := target(rt) + "?serviceName=svc&pageNo=1&pageSize=5&service=svc"
		head, body := send(http.MethodHead, path)
		if body != "" {
			t.Errorf("HEAD %s has a body of %d bytes", path, len(body))
		}
		if rt.Path == "/api/v1/watch" { // its GET has no end
			if head.StatusCode != http.StatusOK || head.Header.Get("Content-Type") != "text/event-stream" {
				t.Errorf("HEAD %s: %d %v", path, head.StatusCode, head.Header)
			}
			continue
		}
		get, whole := send(http.MethodGet, path)
		if head.StatusCode != get.StatusCode || head.Header.Get("Content-Type") != get.Header.Get("Content-Type") {
			t.Errorf("HEAD %s: %d %s, GET: %d %s", path, head.StatusCode, head.Header.Get("Content-Type"), get.StatusCode, get.Header.Get("Content-Type"))
		}
		if moves := strings.Contains(whole, "load") || rt.Path == "/metrics"; !moves && head.ContentLength != int64(len(whole)) && len(whole) < 2048 {
			t.Errorf("HEAD %s: Content-Length %d, the body has %d bytes", path, head.ContentLength, len(whole))
		}
	}
	f.notReady = registry.ErrNotReady
	if resp, _ := send(http.MethodHead, "/readyz"); resp.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("HEAD /readyz of a node that is not ready: %d", resp.StatusCode)
	}
}

// A browser's question whether another site may ask is answered without a permission.
func TestOptions_GrantNothingToOtherSites(t *testing.T) {
	t.Parallel()
	s, _ := newTestServer(t, nil)
	for path, status := range map[string]int{listPath: 501, "/nacos/v1/console/namespaces": 500, "/nacos/v2/ns/instance": 500, "/api/v1/status": 405} {
		for _, method := range []string{http.MethodOptions, http.MethodGet} {
			req := httptest.NewRequest(method, path, nil)
			req.Header.Set("Origin", "http://a.example")
			req.Header.Set("Access-Control-Request-Method", "GET")
			w := httptest.NewRecorder()
			s.Handler().ServeHTTP(w, req)
			if method == http.MethodOptions && w.Code != status {
				t.Errorf("OPTIONS %s: %d, want %d", path, w.Code, status)
			}
			for name := range w.Header() {
				if strings.HasPrefix(name, "Access-Control-") {
					t.Errorf("%s %s: header %s", method, path, name)
				}
			}
		}
	}
}
