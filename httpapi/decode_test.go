package httpapi

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

func zipped(t *testing.T, text string) []byte {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := w.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestBody_Coding(t *testing.T) {
	t.Parallel()
	const form = "serviceName=svc&ip=10.0.0.1&port=80"
	whole := zipped(t, form)
	for _, tc := range []struct {
		name, coding string
		body         []byte
		status       int
		text         string
	}{
		{"plain", "", []byte(form), 200, "ok"},
		{"identity", "identity", []byte(form), 200, "ok"},
		{"gzip", "gzip", whole, 200, "ok"},
		{"gzip in capitals", "GZIP", whole, 200, "ok"},
		{"cut off", "gzip", whole[:len(whole)-9], 400, `caused: body "": ended early;`},
		{"no gzip", "gzip", []byte(form), 400, `caused: body "": could not be read: gzip: invalid header;`},
		{"another coding", "br", []byte(form), 415, "caused: Content-Encoding br is not supported: send gzip or identity;"},
		{"unpacks to more than the limit", "gzip", zipped(t, form+"&x="+strings.Repeat("x", 1<<20)), 413,
			"caused: request body is larger than 4096 bytes;"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			s, f := newTestServer(t, func(o *Options) { o.MaxBody = 4 << 10 })
			req := httptest.NewRequest(http.MethodPost, request.NamingPrefix+"/instance", bytes.NewReader(tc.body))
			req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			req.Header.Set("Content-Encoding", tc.coding)
			w := httptest.NewRecorder()
			s.Handler().ServeHTTP(w, req)
			wantAnswer(t, w, tc.status, tc.text)
			if (len(f.proposed) > 0) != (tc.status == 200) {
				t.Errorf("proposed %v", f.proposed)
			}
		})
	}
}

// A JSON body counts on the routes of the open API alone.
func TestBody_JSON(t *testing.T) {
	t.Parallel()
	s, _ := newTestServer(t, nil)
	send := func(path, body string) *httptest.ResponseRecorder {
		req := httptest.NewRequest(http.MethodPost, path, strings.NewReader(body))
		req.Header.Set("Content-Type", "application/json; charset=utf-8")
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, req)
		return w
	}
	const body = `{"serviceName":"svc","ip":"10.0.0.1","port":80,"metadata":{"a":"1"}}`
	wantAnswer(t, send(request.V2NamingPrefix+"/instance", body), 200, `{"code":0,"message":"success","data":"ok"}`)
	wantAnswer(t, send(request.NamingPrefix+"/instance", body), 400, "caused: Param 'serviceName' is required.;")
	wantAnswer(t, send(request.V2NamingPrefix+"/instance", body+"x"), 400,
		`{"code":20002,"message":"parameter validate error","data":"body \"`+strings.ReplaceAll(body, `"`, `\"`)+`x\": must be a JSON object; `+
			`it is not valid JSON at line 1, column 69: invalid character after top-level value"}`)
}
