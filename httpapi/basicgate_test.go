package httpapi

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// throughGate sends a request with the Basic header of a user whom only a proxy knows.
func throughGate(s *Server, method, target string, header ...string) *httptest.ResponseRecorder {
	w, req := httptest.NewRecorder(), httptest.NewRequest(method, target, nil)
	req.SetBasicAuth("gate", "keeper")
	for i := 0; i < len(header); i += 2 {
		req.Header.Add(header[i], header[i+1])
	}
	s.Handler().ServeHTTP(w, req)
	return w
}

func TestBasicHeaderOfAProxy_HidesNoCredential(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, func(o *Options) { o.StrictPasswordChange = true })
	token := tokenOf(t, s, "alice")
	const query = "?serviceName=a&namespaceId=dev"
	const v3 = "/nacos/v3/client/ns/instance/list" + query
	for _, target := range []string{
		"/nacos/v1/ns/instance/list" + query, "/nacos/v2/ns/instance/list" + query, v3, "/nacos/prometheus?", "/api/v1/status?", "/metrics?",
	} {
		if w := throughGate(s, "GET", target+"&accessToken="+token); w.Code != http.StatusOK {
			t.Errorf("%s with a parameter: %d %s", target, w.Code, w.Body)
		}
		if w := throughGate(s, "GET", target, "Authorization", "Bearer "+token); w.Code != http.StatusOK {
			t.Errorf("%s with a second header: %d %s", target, w.Code, w.Body)
		}
	}
	for _, header := range [][]string{{"accessToken", token}, {"username", "alice", "password", "secret"}} {
		if w := throughGate(s, "GET", v3, header...); w.Code != http.StatusOK {
			t.Errorf("with the header %s: %d %s", header[0], w.Code, w.Body)
		}
	}
	if w := throughGate(s, "GET", v3); w.Code != http.StatusForbidden {
		t.Errorf("with the proxy's header alone: %d %s", w.Code, w.Body)
	}
	change := "/nacos/v1/auth/users?username=alice&password=secret&newPassword=another-secret&accessToken=" + token
	if w := throughGate(s, "PUT", change); w.Code != http.StatusOK {
		t.Errorf("a change of the own password: %d %s", w.Code, w.Body)
	}
}

func TestCrossOriginRefusal_NamesThePort(t *testing.T) {
	t.Parallel()
	s, _ := newTestServer(t, nil)
	w := throughGate(s, "POST", "http://proxy"+registerPath, "Origin", "http://proxy:8080")
	if w.Code != http.StatusForbidden || !strings.Contains(w.Body.String(), "$http_host") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}
