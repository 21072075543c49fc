// Package contextpath is the URL path under which a node serves Nacos' routes. Routes are declared
// under /nacos; a Path translates between that and what clients send. It starts no goroutines.
package contextpath

import (
	"errors"
	"fmt"
	"strings"
)

// Default is the context path of Nacos, and the one under which routes are declared.
const Default = "/nacos"

// reserved are rollcall's own paths. A context path must not be one of them or lie below one.
// /api is refused too, since Nacos' /v1 would follow it.
var reserved = []string{"/api/v1", "/ui", "/metrics", "/livez", "/readyz"}

// Path is a valid context path: empty for none, otherwise with a slash at its start and none at its end.
type Path string

// Parse reads a context path with or without slashes around it. "/" means none, and "" Default.
// The error says what is wrong and does not repeat text.
func Parse(text string) (Path, error) {
	if text = strings.TrimSpace(text); text == "" {
		return Default, nil
	}
	if text = strings.Trim(text, "/"); text == "" {
		return "", nil
	}
	for segment := range strings.SplitSeq(text, "/") {
		if segment == "" || segment == "." || segment == ".." || strings.ContainsFunc(segment, needsEscape) {
			return "", errors.New("must be a path such as /registry or /a/b of letters, digits and - . _ ~, or / for none")
		}
	}
	path := "/" + text
	for _, own := range reserved {
		if _, below := cutSegments(path, own); below || path+"/v1" == own {
			return "", fmt.Errorf("collides with rollcall's own %s", own)
		}
	}
	return Path(path), nil
}

// needsEscape is false for the unreserved characters of RFC 3986, which all SDKs and proxies send alike.
func needsEscape(r rune) bool {
	return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("-._~", r))
}

// String is the path as people write it.
func (p Path) String() string {
	if p == "" {
		return "/"
	}
	return string(p)
}

// Served returns where a declared route is served. A route outside Default stays where it is.
func (p Path) Served(declared string) string {
	if rest, found := cutSegments(declared, Default); found {
		return string(p) + rest
	}
	return declared
}

// Declared is the inverse of Served for Nacos' routes. It is "" for a path outside p.
func (p Path) Declared(served string) string {
	if p == Default && strings.HasPrefix(served, Default+"/") {
		return served // without an allocation
	}
	if rest, found := cutSegments(served, string(p)); found {
		return Default + rest
	}
	return ""
}

// Tidy removes surplus slashes before and after p at the start of path, as Nacos' servlet container
// does. SDKs that join their setting and a route as texts send them for "/" and "/registry/".
// A path outside p is returned as it is.
func (p Path) Tidy(path string) string {
	rest, found := cutSegments("/"+strings.TrimLeft(path, "/"), string(p))
	if !found || rest == "" {
		return path
	}
	return string(p) + "/" + strings.TrimLeft(rest, "/")
}

// IsConfigRoute reports whether path is that of a configuration under any context path. No such
// request may get a 404, after which SDKs delete their snapshot, or a page, which they take for content.
func IsConfigRoute(path string) bool { return strings.Contains(path, "/cs/config") }

// cutSegments is strings.CutPrefix for whole segments.
func cutSegments(path, prefix string) (rest string, found bool) {
	rest, found = strings.CutPrefix(path, prefix)
	return rest, found && (rest == "" || rest[0] == '/')
}
