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
)

// serveCookie moves the bearer token of the request into a cookie that scripts cannot read, so that
// a login survives a reload. Without a token it deletes the cookie. The API checks the token at each use.
func serveCookie(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get(consoleHeader) == "" {
		http.Error(w, "the header "+consoleHeader+" is missing", http.StatusForbidden)
		return
	}
	cookie := &http.Cookie{Name: cookieName, Path: cookiePath, HttpOnly: true, SameSite: http.SameSiteStrictMode,
		MaxAge: -1, Secure: r.TLS != nil || strings.HasPrefix(r.Header.Get("Origin"), "https://")}
	if token, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); found {
		cookie.Value, cookie.MaxAge = token, 0
	}
	if err := cookie.Valid(); err != nil {
		http.Error(w, "Authorization: "+err.Error(), http.StatusBadRequest)
		return
	}
	http.SetCookie(w, cookie)
	w.WriteHeader(http.StatusNoContent)
}

// withCookieToken turns the cookie of a console request into its bearer token. It returns any other request as is.
func withCookieToken(r *http.Request) *http.Request {
	if !strings.HasPrefix(r.URL.Path, cookiePath) || r.Header.Get(consoleHeader) == "" {
		return r
	}
	if cookie, err := r.Cookie(cookieName); err == nil {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+cookie.Value)
	}
	return r
}
