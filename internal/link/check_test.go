package link

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheck_NamesTheMistake(t *testing.T) {
	const fitting = `{"cluster":"b","ready":true,"configured":true,"lends":["public"],"mirrors":["public"],"hidden":0}`
	const refused = `{"error":{"code":"any","message":"no"}}`
	but := func(old, new string) string { return strings.Replace(fitting, old, new, 1) }
	for want, c := range map[string]struct {
		status      int
		body, token string
		tls         bool
	}{
		"":                              {status: 200, body: fitting, token: "\ufeffsecret\r\n"},
		Itself:                          {status: 200, body: but(`"b"`, `"a"`)},
		"finish the upgrade":            {status: 200, body: but("true", "false")},
		"no link called l":              {status: 200, body: but(`"configured":true,`, "")},
		"may not read 1":                {status: 200, body: but("0", "1")},
		"exports no namespace public":   {status: 200, body: `{"ready":true,"configured":true,"mirrors":["public"],"hidden":1}`},
		"no mirror of namespace public": {status: 200, body: `{"ready":true,"configured":true,"lends":["public"],"hidden":1}`},
		"does not export":               {status: 200, body: but("public", "prod")},
		"not exported here":             {status: 200, body: but(`"mirrors":[`, `"mirrors":["prod",`)},
		"release without links":         {status: 404, body: refused},
		"it has accounts":               {status: 401, body: refused},
		"refuses the token":             {status: 401, body: refused, token: "secret"},
		"must hold only the secret":     {token: "token: secret"},
		"not from rollcall":             {status: 302},
		"certificate is not accepted":   {tls: true},
	} {
		other := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if got := r.Header.Get("Authorization"); c.token != "" && got != "Bearer secret" {
				t.Errorf("%q was sent as %q", c.token, got)
			}
			w.Header().Set(nodeHeader, "n1")
			w.WriteHeader(c.status)
			io.WriteString(w, c.body)
		}))
		other.Config.ErrorLog = log.New(io.Discard, "", 0)
		if c.tls {
			other.StartTLS()
		} else {
			other.Start()
		}
		t.Cleanup(other.Close)
		l := Link{Name: "l", Servers: []string{other.URL}, Mirror: []Mirror{{"public", "west"}}, Lend: []string{"public"}}
		if c.token != "" {
			l.TokenFile = filepath.Join(t.TempDir(), "token")
			if err := os.WriteFile(l.TokenFile, []byte(c.token), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		found := Settings{Links: []Link{l}}.Check(t.Context(), newDialer(t, Settings{}), "a").Findings
		if (len(found) == 0) != (want == "") || len(found) > 0 && (!strings.Contains(found[0].Problem, want) || found[0].Unreachable) {
			t.Errorf("want %q, got %+v", want, found)
		}
	}
}
