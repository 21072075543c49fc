package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// fullServer has request memory of which a client at httptest's address gets no more.
func fullServer(t *testing.T) *Server {
	memory := inflight.New(16<<20, 0)
	if err := memory.Requests.Take(inflight.Client{Addr: "192.0.2.1"}, memory.Requests.Largest()); err != nil {
		t.Fatal(err)
	}
	return configServer(t, 1, strings.Repeat("x", 1<<20), func(o *Options) { o.Memory = memory.Requests })
}

func sendForm(s *Server, method, target, form string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, httptest.NewRequest(method, target, strings.NewReader(form)))
	return w
}

func TestFullMemory_SmallRequestsHeartbeatsAndMetricsAreServed(t *testing.T) {
	t.Parallel()
	s := fullServer(t)
	methods := url.QueryEscape(`{"methods":"` + strings.Repeat("get,", 700) + `"}`)
	largest := url.QueryEscape(fmt.Sprintf(`{"ip":"127.0.0.2","port":1,"metadata":{"k":%q}}`, strings.Repeat("{", 16_000)))
	for _, r := range [][3]string{
		{http.MethodPost, "/nacos/v1/ns/instance", "serviceName=a&ip=127.0.0.2&port=1&metadata=" + methods},
		{http.MethodPut, "/nacos/v1/ns/instance/beat", "serviceName=a&beat=" + largest},
		{http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=a"},
		{http.MethodGet, configsPath + "?dataId=0&group=g"},
		{http.MethodGet, "/metrics"},
		{http.MethodGet, "/readyz"},
	} {
		if w := sendForm(s, r[0], r[1], r[2]); w.Code != http.StatusOK {
			t.Errorf("%s: %d %.200s", r[1], w.Code, w.Body)
		}
	}
	for _, target := range []string{"/nacos/v2/cs/config?dataId=0&group=g", configsPath + "?dataId=0&group=g&export=true"} {
		w := sendForm(s, http.MethodGet, target, "")
		if w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") == "" || !strings.Contains(w.Body.String(), "--request-memory, 16 MiB") {
			t.Errorf("%s: %d %v %.200s", target, w.Code, w.Header(), w.Body)
		}
	}
}

// brokenWriter is a client that has left.
type brokenWriter struct{ *httptest.ResponseRecorder }

func (brokenWriter) Write([]byte) (int, error) { return 0, errors.New("broken pipe") }

func TestAbortedResponse_GivesItsMemoryBack(t *testing.T) {
	t.Parallel()
	memory := inflight.New(64<<20, 0)
	s, _ := newTestServer(t, func(o *Options) { o.Memory = memory.Requests })
	defer func() {
		if fault, stats := recover(), memory.Requests.Stats(); fault != http.ErrAbortHandler || stats.Granted == 0 || stats.Used != 0 {
			t.Errorf("after %v: %+v", fault, stats)
		}
	}()
	s.Handler().ServeHTTP(brokenWriter{httptest.NewRecorder()}, httptest.NewRequest(http.MethodGet, "/nacos/prometheus?x="+strings.Repeat(",", 10_000), nil))
}
