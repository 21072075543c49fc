package httpapi

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

const configsPath = "/nacos/v1/cs/configs"

// fixedConfigs is a configservice.Replica whose state does not change.
type fixedConfigs struct {
	configservice.Proposer
	view *config.View
}

func (f fixedConfigs) Configs() *config.View       { return f.view }
func (fixedConfigs) CatchUp(context.Context) error { return nil }
func (fixedConfigs) AwaitCurrent(context.Context)  {}

// withConfigs gives a node configurations that do not change, and no other members.
func withConfigs(o *Options, view *config.View) {
	limits := configservice.Limits{Memory: inflight.New(0, 5<<19).Subscriptions}
	service := configservice.New(configservice.Options{Replica: fixedConfigs{view: view}, Limits: limits})
	o.Configs = ConfigOptions{Service: service, Roster: localRoster{service}, MaxPolls: 10_000, LentTo: func(string) []string { return nil }}
}

type localRoster struct{ service *configservice.Service }

func (r localRoster) Listeners(_ context.Context, q configservice.ListenerQuery) ([]configservice.Listening, []string) {
	return r.service.Listeners(q), nil
}

func (localRoster) Lost(context.Context) []string      { return nil }
func (localRoster) RestartedWithin(time.Duration) bool { return false }

// configServer has the configurations 0 to n-1 in the group g, all with one content. Writes do nothing.
func configServer(t testing.TB, n int, content string, change func(*Options)) *Server {
	store, versions := config.NewStore(), make([]config.Version, n)
	for i := range versions {
		k := config.NewKey("", "g", fmt.Sprint(i))
		versions[i] = config.Version{Revision: uint64(i + 1), ID: uint64(i + 1), Number: 1, Value: config.Value{Content: content}, MD5: "md5"}
		store.Replace(config.Replacement{Key: k, After: config.Assemble(k, []*config.Version{&versions[i]})})
	}
	s, _ := newTestServer(t, func(o *Options) {
		o.Writer = nothing{}
		withConfigs(o, store.Freeze())
		if change != nil {
			change(o)
		}
	})
	return s
}

// longPoll asks for keys that are absent and stay so.
func longPoll(base string, keys int) *http.Request {
	var list strings.Builder
	for i := range keys {
		fmt.Fprintf(&list, "absent-%d\x02g\x02\x01", i)
	}
	req, _ := http.NewRequest(http.MethodPost, base+configsPath+"/listener", strings.NewReader("Listening-Configs="+url.QueryEscape(list.String())))
	req.Header.Set("Long-Pulling-Timeout", "30000")
	return req
}

func TestLongPoll_EndsJustBeforeItsTimeoutAndHoldsNoBodyMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w, begin := configServer(t, 0, "", nil), httptest.NewRecorder(), time.Now()
		done := make(chan struct{})
		go func() { s.Handler().ServeHTTP(w, longPoll("", 3000)); close(done) }()
		synctest.Wait()
		if held := s.opts.Memory.Stats().Used; held != 0 {
			t.Errorf("a waiting poll holds %d bytes of the requests' memory", held)
		}
		beyond := httptest.NewRecorder()
		s.Handler().ServeHTTP(beyond, longPoll("", 3000))
		if beyond.Code != http.StatusServiceUnavailable || !strings.Contains(beyond.Body.String(), "--subscription-memory, 2.5 MiB") {
			t.Errorf("beyond the memory of listeners: %d %s", beyond.Code, beyond.Body)
		}
		<-done
		wantAnswer(t, w, http.StatusOK, "")
		if took := time.Since(begin); took != 29500*time.Millisecond {
			t.Errorf("it ended after %v", took)
		}
	})
}

// The node stops serving after the poll has begun to wait, which the poll notices long after the
// server's deadlines for ordinary requests.
func TestLongPoll_OutlivesTheDeadlinesAndEndsWhenTheNodeStopsServing(t *testing.T) {
	var asked atomic.Int64
	s := configServer(t, 0, "", func(o *Options) {
		o.AnswerTimeout = time.Millisecond
		o.Condition = func() roster.Condition {
			if asked.Add(1) > 2 {
				return roster.LeftBehind
			}
			return roster.Serving
		}
	})
	server := httptest.NewUnstartedServer(nil)
	server.Config = s.HTTPServer(t.Context())
	server.Start()
	defer server.Close()
	resp, err := server.Client().Do(longPoll(server.URL, 1))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); resp.StatusCode != http.StatusOK || len(body) != 0 || err != nil || asked.Load() != 3 {
		t.Errorf("got %s %q, %v after %d looks at the condition", resp.Status, body, err, asked.Load())
	}
}

func TestConfigLists_NameTheirLimits(t *testing.T) {
	many, large := configServer(t, 10_001, "x", nil), configServer(t, 33, strings.Repeat("x", config.MaxContent), nil)
	const search = configsPath + "?search=blur&dataId=&group=&pageNo=1&pageSize="
	for _, c := range []struct {
		server       *Server
		target, text string
	}{
		{many, search + "99999", "at most 10000 configurations"},
		{large, search + "17", "33554432 bytes of content"},
		{many, configsPath + "?exportV2=true", "at most 10000 configurations"},
		{large, configsPath + "?export=true", "67108864 bytes of content"},
	} {
		if w := do(c.server, http.MethodGet, c.target); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), c.text) {
			t.Errorf("%s: %d %.200s", c.target, w.Code, w.Body)
		}
	}
}

// A plain read needs no copy of the content, so SDKs are served when the memory is used up.
func TestConfigResponses_CountInTheMemoryOfResponses(t *testing.T) {
	content := strings.Repeat("x", 4*encode.Short)
	s := configServer(t, 1, content, nil)
	used := leaveRoom(t, s, encode.Short)
	const key = "?dataId=0&group=g&groupName=g"
	wantAnswer(t, do(s, http.MethodGet, configsPath+key), http.StatusOK, content)
	for _, target := range []string{configsPath + key + "&show=all", "/nacos/v2/cs/config" + key,
		configsPath + key + "&search=blur&pageNo=1&pageSize=1", "/nacos/v3/client/cs/config" + key, "/nacos/v1/cs/history" + key + "&nid=1"} {
		if w := do(s, http.MethodGet, target); w.Code != http.StatusServiceUnavailable || used() != 0 {
			t.Errorf("%s: %d, and %d bytes stay counted", target, w.Code, used())
		}
	}
}

// FuzzConfigRoutes sends any query and body to every configuration route.
func FuzzConfigRoutes(f *testing.F) {
	f.Add("dataId=0&group=g&groupName=g&nid=1&id=1&ids=1,2&ip=1&tenant=&namespaceId=", "content=x&tag=t", "")
	f.Add("search=blur&dataId=*&group=&pageNo=1&pageSize=2&config_detail=*x", "Listening-Configs=0%02g%02%01", "")
	f.Add("clone=true&tenant=&policy=SKIP", `[{"cfgId":1,"dataId":"b"}]`, "application/json")
	f.Add("import=true&exportV2=true", "--e\r\nContent-Disposition: form-data; name=file\r\n\r\nPK\r\n--e--", "multipart/form-data; boundary=e")
	s := configServer(f, 3, "x", nil)
	f.Fuzz(func(t *testing.T, query, body, contentType string) {
		for _, rt := range s.configs.Routes() {
			req, w := httptest.NewRequest(rt.Method, rt.Path, strings.NewReader(body)), httptest.NewRecorder()
			req.URL.RawQuery, req.Header["Content-Type"] = query, []string{contentType}
			if s.Handler().ServeHTTP(w, req); w.Code == http.StatusInternalServerError {
				t.Fatalf("%s %s: %s", rt.Method, rt.Path, w.Body)
			}
		}
	})
}

func BenchmarkConfig(b *testing.B) {
	content := strings.Repeat("key=value\n", 102)
	s, w := configServer(b, 1000, content, nil), &discard{header: make(http.Header)}
	for method, form := range map[string]string{http.MethodGet: "", http.MethodPost: "content=" + url.QueryEscape(content)} {
		b.Run(method, func(b *testing.B) {
			body := strings.NewReader(form)
			req := httptest.NewRequest(method, configsPath+"?dataId=7&group=g", body)
			b.ReportAllocs()
			for b.Loop() {
				body.Reset(form)
				s.Handler().ServeHTTP(w, req)
			}
		})
	}
}
