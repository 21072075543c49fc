package webhook

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/rollcall-io/rollcall/internal/webhook/render"
)

const (
	oldKey = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
	newKey = "whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
)

func file(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func receiverAt(t *testing.T, format, url, secrets string) *Receiver {
	t.Helper()
	h := Hook{Format: format, URLFile: file(t, url)}
	if secrets != "" {
		h.SecretFile = file(t, secrets)
	}
	r, err := h.Load()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func send(t *testing.T, to *Receiver) *Failure {
	c := NewClient(nil)
	defer c.CloseIdle()
	return c.Send(t.Context(), to, render.Message{ID: "evt_1", Body: "{}"})
}

func TestStandard_IsVerifiedByTheSpecificationsLibraryWithEitherKey(t *testing.T) {
	for key, valid := range map[string]bool{oldKey: true, newKey: true, strings.Replace(oldKey, "M", "N", 1): false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			verifier, _ := standardwebhooks.NewWebhook(key)
			if body, _ := io.ReadAll(r.Body); verifier.Verify(body, r.Header) != nil {
				w.WriteHeader(http.StatusUnauthorized)
			}
		}))
		if failure := send(t, receiverAt(t, Standard, "\ufeff"+server.URL+"\r\n", newKey+"\r\n"+oldKey)); (failure == nil) != valid {
			t.Errorf("%s: %+v", key, failure)
		}
		server.Close()
	}
}

// The signatures were computed with openssl from each service's description.
func TestChats_GetTheirRequests(t *testing.T) {
	for _, c := range []struct{ format, secret, query, body string }{
		{"slack", "", "k=1", `{"mrkdwn":false,"text":"a\u0026amp;b","unfurl_links":false,"unfurl_media":false}`},
		{"wecom", "", "k=1", `{"msgtype":"text","text":{"content":"a\u0026b"}}`},
		{"dingtalk", "", "k=1", `{"msgtype":"text","text":{"content":"a\u0026b"}}`},
		{"dingtalk", "SECdemo", "k=1&sign=tGWkA5eQOQNCNPDgphtxIoNLO%2B%2FgD8Lcb705KQoRzeY%3D&timestamp=1599360473000", `{"msgtype":"text","text":{"content":"a\u0026b"}}`},
		{"feishu", "", "k=1", `{"content":{"text":"a\u0026b"},"msg_type":"text"}`},
		{"feishu", "demo", "k=1", `{"content":{"text":"a\u0026b"},"msg_type":"text","sign":"l1N0gAcBjdwBvGm1xMjOF0XSyaLRpR7tuO5dHfhAYc8=","timestamp":"1599360473"}`},
	} {
		to := receiverAt(t, c.format, "http://127.0.0.1/?k=1", c.secret)
		r := request{url: to.url}
		to.format.fill(&r, render.Message{Body: "a&b"}, to.secrets, time.Unix(1599360473, 0))
		if r.url.RawQuery != c.query || string(r.body) != c.body {
			t.Errorf("%s: %s %s", c.format, r.url.RawQuery, r.body)
		}
	}
}

func TestTeams_GetsACardWhoseLinesAreText(t *testing.T) {
	var r request
	fillTeams(&r, render.Message{Body: "**a** {{DATE(x)}} {{{DATE(x)}} {{{{\nhttps://rc.example.com/ui/"}, nil, time.Time{})
	want := `{"attachments":[{"content":{"body":[{"inlines":[{"text":"**a** { {DATE(x)}} { { {DATE(x)}} { { { {","type":"TextRun"}],"type":"RichTextBlock"},` +
		`{"inlines":[{"color":"accent","selectAction":{"type":"Action.OpenUrl","url":"https://rc.example.com/ui/"},"text":"https://rc.example.com/ui/",` +
		`"type":"TextRun"}],"type":"RichTextBlock"}],"type":"AdaptiveCard","version":"1.2"},"contentType":"application/vnd.microsoft.card.adaptive"}],"type":"message"}`
	if string(r.body) != want {
		t.Errorf("%s", r.body)
	}
}

func TestSend_JudgesTheResponse(t *testing.T) {
	for _, c := range []struct {
		format, body string
		status       int
		problem      string
		wait         time.Duration
	}{
		{Standard, "", 204, "", 0},
		{Standard, "Cannot POST /T0KEN", 404, "404 Not Found", 0},
		{Standard, "", 307, "redirects are not followed", 0},
		{Standard, "", 410, "410", time.Hour},
		{"slack", "ok", 200, "", 0},
		{"slack", `{"success":true}`, 200, "", 0},
		{"slack", `{"id":"7","message":"rollcall","error":""}`, 200, "", 0},
		{"slack", `{"code":200}`, 200, "", 0},
		{"slack", "", 204, "", 0},
		{"slack", `{"ok":false,"error":"T0KEN"}`, 200, "reports an error", 0},
		{"slack", `{"success":false}`, 200, "reports an error", 0},
		{"slack", `{"errcode":40008}`, 200, "error 40008: check the URL and the format", 0},
		{"teams", "", 202, "", 0},
		{"teams", `{"error":{"code":"T0KEN"}}`, 200, "reports an error", 0},
		{"dingtalk", `{"errcode":660026}`, 200, "too many", 10 * time.Minute},
		{"feishu", `{"StatusCode":0,"StatusMessage":"success"}`, 200, "", 0},
		{"feishu", `{"code":19021,"StatusCode":0}`, 200, "secret", 0},
		{"slack", "", 429, "429", 30 * time.Second},
		{"dingtalk", `{"errcode":0,"errmsg":"ok"}`, 200, "", 0},
		{"dingtalk", `{"errcode":410100}`, 200, "too many", 10 * time.Minute},
		{"dingtalk", `{"errcode":400101,"errmsg":"T0KEN"}`, 200, "error 400101", 0},
		{"feishu", `{"code":0}`, 200, "", 0},
		{"feishu", `{"code":19021}`, 200, "secret", 0},
		{"feishu", `{"errcode":0}`, 200, "not one of Feishu", 10 * time.Minute},
		{"wecom", `{"errcode":0}`, 200, "", 0},
		{"wecom", `{"errcode":45009}`, 200, "too many", time.Minute},
		{"wecom", "", 200, "not one of WeCom", 10 * time.Minute},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/T0KEN" {
				t.Error("a redirect was followed")
			}
			if w.Header().Set("Location", "/elsewhere"); c.status == http.StatusTooManyRequests {
				w.Header().Set("Retry-After", "30")
			}
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		f := send(t, receiverAt(t, c.format, server.URL+"/T0KEN", ""))
		if (f == nil) != (c.problem == "") || f != nil && (!strings.Contains(f.Problem, c.problem) || f.Wait != c.wait || strings.Contains(f.Problem, "T0KEN")) {
			t.Errorf("%+v: %+v", c, f)
		}
		server.Close()
	}
}

func TestSend_NamesNoPartOfTheURL(t *testing.T) {
	abort := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	plain, untrusted, closed := httptest.NewServer(abort), httptest.NewUnstartedServer(abort), httptest.NewUnstartedServer(abort)
	untrusted.Config.ErrorLog = log.New(io.Discard, "", 0)
	untrusted.StartTLS()
	defer plain.Close()
	defer untrusted.Close()
	closed.Close()
	for url, want := range map[string]string{
		plain.URL: "without a valid response", untrusted.URL: "certificate", strings.Replace(plain.URL, "http", "https", 1): "HTTPS",
		"http://" + closed.Listener.Addr().String(): "no connection",
	} {
		f := send(t, receiverAt(t, "slack", url+"/T0KEN", ""))
		if f == nil || !strings.Contains(f.Problem, want) || strings.Contains(f.Problem, "T0KEN") || strings.Contains(f.Problem, "127.0.0.1") {
			t.Errorf("%s: %+v, want %q", url, f, want)
		}
	}
}
