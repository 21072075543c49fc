package console

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestCookie_IsSetAndDeletedByTheConsoleOnly(t *testing.T) {
	for name, c := range map[string]struct{ mark, authorization, origin, want string }{
		"login": {"1", "Bearer a.b", "http://n1", "rollcall-token=a.b; Path=/api/v1/; HttpOnly; SameSite=Strict"},
		"behind a TLS proxy": {"1", "Bearer a.b", "https://n1",
			"rollcall-token=a.b; Path=/api/v1/; HttpOnly; Secure; SameSite=Strict"},
		"logout":    {"1", "", "http://n1", "rollcall-token=; Path=/api/v1/; Max-Age=0; HttpOnly; SameSite=Strict"},
		"forged":    {"", "Bearer a.b", "http://other", ""},
		"malformed": {"1", "Bearer a; Domain=other", "http://n1", ""},
	} {
		header := http.Header{consoleHeader: {c.mark}, "Authorization": {c.authorization}, "Origin": {c.origin}}
		if got := ask("PUT", "/ui/cookie", header).Header().Get("Set-Cookie"); got != c.want {
			t.Errorf("%s: Set-Cookie %q, want %q", name, got, c.want)
		}
	}
}

func TestCookie_LeavesAuthorizationToAProxy(t *testing.T) {
	const basic = "Basic Z2F0ZTpwYXNz"
	header := http.Header{consoleHeader: {"1"}, tokenHeader: {"a.b"}, "Authorization": {basic}}
	for _, c := range []struct{ method, query, want string }{
		{"PUT", "", "rollcall-token=a.b; Path=/api/v1/; HttpOnly; SameSite=Strict"},
		{"PUT", "?prefix=%2Fa%2Fb", "rollcall-token=a.b; Path=/a/b/api/v1/; HttpOnly; SameSite=Strict"},
		{"DELETE", "?prefix=/a", "rollcall-token=; Path=/a/api/v1/; Max-Age=0; HttpOnly; SameSite=Strict"},
		{"PUT", "?prefix=a", ""},
		{"PUT", "?prefix=/a%3BDomain=other", ""},
	} {
		if got := ask(c.method, "/ui/cookie"+c.query, header).Header().Get("Set-Cookie"); got != c.want {
			t.Errorf("%s %s: Set-Cookie %q, want %q", c.method, c.query, got, c.want)
		}
	}
	for cookie, want := range map[string]string{"": "", cookieName + "=a.b": "Bearer a.b"} {
		r := httptest.NewRequest("GET", "/api/v1/status", nil)
		r.Header = http.Header{consoleHeader: {"1"}, "Authorization": {basic}, "Cookie": {cookie}}
		if got := withCookieToken(r).Header.Get("Authorization"); got != want {
			t.Errorf("cookie %q: Authorization %q, want %q", cookie, got, want)
		}
	}
}

func TestCookie_AuthenticatesNoForgedRequest(t *testing.T) {
	for _, c := range []struct{ target, mark, want string }{
		{"/api/v1/users", "1", "Bearer a.b"},
		{"/api/v1/users", "", ""},
		{"/nacos/v1/auth/users", "1", ""},
	} {
		r := httptest.NewRequest("POST", c.target, nil)
		r.Header = http.Header{consoleHeader: {c.mark}, "Cookie": {cookieName + "=a.b"}}
		if got := withCookieToken(r).Header.Get("Authorization"); got != c.want {
			t.Errorf("%s with %s %q: Authorization %q, want %q", c.target, consoleHeader, c.mark, got, c.want)
		}
	}
}
