// Package console serves the web console: a single-page application that is embedded in the
// binary and talks to the native API of the node that served it. The sources are in web/;
// scripts/console.sh builds them into dist/. The package starts no goroutines.
package console

import (
	"bytes"
	"cmp"
	"crypto/rand"
	_ "embed"
	"fmt"
	"html"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/contextpath"
)

// Path is the URL path of the console on every node.
const Path = "/ui/"

// Placeholders in the page.
const (
	noncePlaceholder   = "STYLE_NONCE"  // the nonce of the response
	contextPlaceholder = "CONTEXT_PATH" // the context path of the node
)

//go:embed dist/index.html
var page []byte

// Mount returns a handler that serves the console under Path, redirects browsers from /, /nacos/ and
// the context path to it, gives other clients of the last two a link, and passes every other request to api.
// The files hold no registry data and need no account. The handler is safe for concurrent use.
//
// Every URL that the console sends is relative, so a proxy may serve the node under any prefix.
// contextPath is where the node serves Nacos' routes, such as "/registry". Empty means "/nacos", and "/" none.
func Mount(api http.Handler, contextPath string) http.Handler {
	contextPath = strings.TrimSuffix(cmp.Or(contextPath, contextpath.Default), "/")
	page := bytes.ReplaceAll(page, []byte(contextPlaceholder), []byte(html.EscapeString(contextPath)))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case strings.HasPrefix(path, Path) && !contextpath.IsConfigRoute(path):
			serve(w, r, path[len(Path):], page)
		case path == "/ui", isEntrance(path, contextPath) && isBrowser(r):
			w.Header().Set("Cache-Control", "no-store")
			w.Header().Set("Location", relative(r, Path)) // http.Redirect would make it absolute
			w.WriteHeader(http.StatusFound)
		case isNacosConsole(path, contextPath) && (r.Method == http.MethodGet || r.Method == http.MethodHead):
			serveLink(w, r)
		default:
			api.ServeHTTP(w, withCookieToken(r))
		}
	})
}

// isEntrance reports whether people look for a console at path.
func isEntrance(path, contextPath string) bool {
	return folderOf(path) == "" || isNacosConsole(path, contextPath)
}

// isNacosConsole reports whether Nacos 1 and 2 have their console at path.
func isNacosConsole(path, contextPath string) bool {
	return folderOf(path) == contextPath || folderOf(path) == contextpath.Default
}

func folderOf(path string) string {
	return strings.TrimSuffix(strings.TrimSuffix(path, "/index.html"), "/")
}

// serveLink is for probes and start scripts, which wait for status 200 and follow no redirect.
func serveLink(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	fmt.Fprintf(w, `<!doctype html><title>rollcall</title><meta http-equiv="refresh" content="0; url=%[1]s">`+
		`<a href="%[1]s">The console of rollcall</a>`+"\n", relative(r, Path))
}

// relative returns target, a path of this node, as a reference from the URL of r.
func relative(r *http.Request, target string) string {
	depth := max(0, strings.Count(r.URL.EscapedPath(), "/")-1)
	return strings.Repeat("../", depth) + target[1:]
}

// isBrowser reports whether r is a navigation. Accept alone does not tell: Java's
// HttpURLConnection asks for text/html too.
func isBrowser(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasPrefix(r.UserAgent(), "Mozilla/") &&
		strings.Contains(r.Header.Get("Accept"), "text/html")
}

func serve(w http.ResponseWriter, r *http.Request, name string, page []byte) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
	switch {
	case name == "cookie" && (r.Method == http.MethodPut || r.Method == http.MethodDelete):
		serveCookie(w, r)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "the console takes GET and HEAD; the API is at /api/v1", http.StatusMethodNotAllowed)
	case strings.HasPrefix(name, "assets/"):
		serveAsset(w, r, name)
	default:
		servePage(w, r, page)
	}
}

// servePage answers every deep link; the application routes it. The nonce admits the style
// elements that the component library creates, and no script.
func servePage(w http.ResponseWriter, r *http.Request, page []byte) {
	nonce := rand.Text()
	h := w.Header()
	h.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-"+nonce+"'; "+
		"img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Cache-Control", "no-store")
	h.Set("Referrer-Policy", "same-origin")
	page = bytes.ReplaceAll(page, []byte(`"`+Path), []byte(`"`+relative(r, Path)))
	_, _ = w.Write(bytes.ReplaceAll(page, []byte(noncePlaceholder), []byte(nonce))) // fails when the client left
}
