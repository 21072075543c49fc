// Package console serves the web console: a single-page application that is embedded in the
// binary and talks to the native API of the node that served it. The sources are in web/;
// scripts/console.sh builds them into dist/. The package starts no goroutines.
package console

import (
	"bytes"
	"crypto/rand"
	_ "embed"
	"net/http"
	"strings"
)

// Path is the URL path of the console on every node.
const Path = "/ui/"

// noncePlaceholder marks the place in the page that gets the nonce of the response.
const noncePlaceholder = "STYLE_NONCE"

//go:embed dist/index.html
var page []byte

// Mount returns a handler that serves the console under Path, redirects browsers from / and
// /nacos/ to it, and passes every other request to api. The files hold no registry data and
// need no account. The handler is safe for concurrent use.
func Mount(api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case strings.HasPrefix(path, Path):
			serve(w, r, path[len(Path):])
		case path == "/ui", isEntrance(path) && isBrowser(r):
			w.Header().Set("Cache-Control", "no-store")
			http.Redirect(w, r, Path, http.StatusFound)
		default:
			api.ServeHTTP(w, withCookieToken(r))
		}
	})
}

// isEntrance reports whether people look for a console at path.
func isEntrance(path string) bool {
	return path == "/" || path == "/nacos" || path == "/nacos/" || path == "/nacos/index.html"
}

// isBrowser reports whether r is a navigation. Accept alone does not tell: Java's
// HttpURLConnection asks for text/html too.
func isBrowser(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasPrefix(r.UserAgent(), "Mozilla/") &&
		strings.Contains(r.Header.Get("Accept"), "text/html")
}

func serve(w http.ResponseWriter, r *http.Request, name string) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
	switch {
	case name == "cookie" && r.Method == http.MethodPut:
		serveCookie(w, r)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "the console takes GET and HEAD; the API is at /api/v1", http.StatusMethodNotAllowed)
	case strings.HasPrefix(name, "assets/"):
		serveAsset(w, r, name)
	default:
		servePage(w)
	}
}

// servePage answers every deep link; the application routes it. The nonce admits the style
// elements that the component library creates, and no script.
func servePage(w http.ResponseWriter) {
	nonce := rand.Text()
	h := w.Header()
	h.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-"+nonce+"'; "+
		"img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Cache-Control", "no-store")
	h.Set("Referrer-Policy", "same-origin")
	_, _ = w.Write(bytes.ReplaceAll(page, []byte(noncePlaceholder), []byte(nonce))) // fails when the client left
}
