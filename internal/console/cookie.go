package console

import (
	"net/http"
	"strings"
)

const (
	cookieName = "rollcall-token"
	// cookiePath limits the cookie to the native API.
	cookiePath = "/api/v1/"
	// consoleHeader closes cross-site request forgery: the cookie counts only beside this header,
	// which another origin cannot send without a CORS preflight, and a node grants none.
	consoleHeader = "X-Rollcall-Console"
	// tokenHeader carries the token of a login. Authorization is left to a proxy that asks for a password.
	tokenHeader = "X-Rollcall-Token"
	// agent stands in the timeline for the browser's User-Agent, which a script cannot set.
	agent = "console"
)

// serveCookie moves the token of the request into a cookie that scripts cannot read, so that a login
// survives a reload. DELETE, or no token, deletes the cookie. The API checks the token at each use.
// The parameter prefix is the path under which the browser reaches this node through a proxy.
func serveCookie(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get(consoleHeader) == "" {
		http.Error(w, "the header "+consoleHeader+" is missing", http.StatusForbidden)
		return
	}
	prefix := r.URL.Query().Get("prefix")
	if prefix != "" && prefix[0] != '/' {
		http.Error(w, "prefix must begin with a slash", http.StatusBadRequest)
		return
	}
	cookie := &http.Cookie{Name: cookieName, Path: prefix + cookiePath, HttpOnly: true, SameSite: http.SameSiteStrictMode,
		MaxAge: -1, Secure: r.TLS != nil || strings.HasPrefix(r.Header.Get("Origin"), "https://")}
	if token := tokenOf(r); token != "" && r.Method == http.MethodPut {
		cookie.Value, cookie.MaxAge = token, 0
	}
	if err := cookie.Valid(); err != nil {
		http.Error(w, "token or prefix: "+err.Error(), http.StatusBadRequest)
		return
	}
	http.SetCookie(w, cookie)
	w.WriteHeader(http.StatusNoContent)
}

// tokenOf prefers tokenHeader to a bearer token, which scripts may send.
func tokenOf(r *http.Request) string {
	if token, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); found && r.Header.Get(tokenHeader) == "" {
		return token
	}
	return r.Header.Get(tokenHeader)
}

// withCookieToken turns the cookie of a console request into its bearer token. It drops a Basic header, which the
// browser sends for a proxy: here it would count as a wrong password. It names the console as the client.
// It returns any other request as is.
func withCookieToken(r *http.Request) *http.Request {
	if !strings.HasPrefix(r.URL.Path, cookiePath) || r.Header.Get(consoleHeader) == "" {
		return r
	}
	r = r.Clone(r.Context())
	r.Header.Set("User-Agent", agent)
	if cookie, err := r.Cookie(cookieName); err == nil {
		r.Header.Set("Authorization", "Bearer "+cookie.Value)
	} else if _, _, basic := r.BasicAuth(); basic {
		r.Header.Del("Authorization")
	}
	return r
}
