package auth

import (
	"regexp"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestCovers(t *testing.T) {
	t.Parallel()
	svc := func(namespace, grouped string) Resource {
		return Service(registry.ServiceKey{Namespace: namespace, Grouped: grouped})
	}
	for _, tc := range []struct {
		pattern string
		r       Resource
		want    bool
	}{
		{"*", svc("dev", "G@@a"), true}, {"*:*:*", svc("dev", "G@@a"), true}, {"*:*:*", Namespace(Any), true},
		{"dev:*:*", svc("dev", "G@@a"), true}, {"dev:*:*", svc("prod", "G@@a"), false}, {"dev:*:*", Namespace("dev"), true},
		{"dev:*:*", Namespace(Any), false}, {"dev:G:*", svc("dev", "G@@a"), true}, {"dev:G:*", svc("dev", "H@@a"), false},
		{"dev:G:*", Namespace("dev"), false}, {"dev:G:naming/a", svc("dev", "G@@a"), true}, {"dev:G:naming/a", svc("dev", "G@@ab"), false},
		{"dev:G:naming/a*", svc("dev", "G@@ab"), true}, {"dev:*:naming/a*", Namespace("dev"), false}, {"dev:*:naming/*", Namespace("dev"), true},
		{"dev:G:a", svc("dev", "G@@a"), false}, {"dev:G:config/*", svc("dev", "G@@a"), false},
		{":*:*", svc("public", "G@@a"), true}, {"public:*:*", svc("public", "G@@a"), true}, {":*:*", svc("dev", "G@@a"), false},
		{"", svc("public", "G@@a"), false}, {"dev", svc("dev", "G@@a"), false}, {"dev:G", svc("dev", "G@@a"), false},
		// names with colons
		{"dev:*:*", svc("dev:x", "G@@a"), false}, {"dev:G:H:*", svc("dev", "G:H@@a"), true}, {"dev:G:naming/a:b", svc("dev", "G@@a:b"), true},
		// fewer parts: a star goes beyond its own
		{"dev:*", svc("dev", "G@@a"), true}, {"dev:*", Namespace("dev"), true}, {"dev:*", svc("prod", "G@@a"), false},
		{"dev:*", Namespace(Any), false}, {"dev*", svc("dev", "G@@a"), true}, {"*:naming/a", svc("dev", "G@@a"), true},
		{"*:naming/a", svc("dev", "G@@ab"), false}, {"*naming/a", svc("dev", "G@@a"), true}, {"*:*", svc("dev", "G@@a"), true},
		{"public:*", svc("public", "G@@a"), true}, {":*", svc("public", "G@@a"), true}, {":*", svc("dev", "G@@a"), false},
		{"dev:*", svc("dev", "G@@a:b"), true}, {"dev:*", svc("dev:x", "G@@a"), false}, {"*:G:*", svc("dev", "H@@a:G:b"), false},
		// one service
		{"prod:DEFAULT_GROUP:naming/a", svc("prod", "DEFAULT_GROUP@@a"), true}, {"prod:DEFAULT_GROUP:naming/a", svc("prod", "DEFAULT_GROUP@@b"), false},
		{"prod:DEFAULT_GROUP:naming/a", svc("public", "DEFAULT_GROUP@@a"), false}, {"prod:DEFAULT_GROUP:naming/a", svc("prod", "G@@a"), false},
		{"prod:DEFAULT_GROUP:naming/a", Namespace("prod"), false}, {"prod:DEFAULT_GROUP:*", svc("prod", "DEFAULT_GROUP@@a"), true},
		{"prod:*:naming/a", svc("prod", "G@@a"), true}, {"*:DEFAULT_GROUP:naming/a", svc("prod", "DEFAULT_GROUP@@a"), true},
		{"prod:DEFAULT_GROUP:naming/a.b", svc("prod", "DEFAULT_GROUP@@a.b"), true}, {"prod:DEFAULT_GROUP:naming/a.b", svc("prod", "DEFAULT_GROUP@@axb"), false},
		{"d*v:*:*", svc("dev", "G@@a"), true}, {"*d:*:*", svc("dev", "G@@a"), false},
	} {
		if got := Covers(tc.pattern, tc.r); got != tc.want {
			t.Errorf("%q covers %+v: %t", tc.pattern, tc.r, got)
		}
	}
}

// Nacos 1.4.7 makes `.*` of each star and matches the whole resource as a text; with no
// colons in the names of a request nothing else may come out here.
func TestCovers_AsTheExpressionsOfNacos(t *testing.T) {
	t.Parallel()
	parts := []string{"", "*", "dev", "d*", "*v", "G", "naming/*", "naming/a", "naming/a*", "*a", "a", "config/*", "config/a", "*/a"}
	var patterns []string
	for _, a := range parts {
		patterns = append(patterns, a)
		for _, b := range parts {
			patterns = append(patterns, a+":"+b)
			for _, c := range parts {
				patterns = append(patterns, a+":"+b+":"+c)
			}
		}
	}
	for _, p := range patterns {
		expression := regexp.MustCompile("^(?:" + strings.ReplaceAll(p, "*", ".*") + ")$")
		for _, n := range [][3]string{{"dev", "G", "a"}, {"", "G", "ab"}, {"prod", "H", "a"}, {"dev", Any, Any}, {Any, Any, Any}} {
			for kind, prefix := range map[Kind]string{KindNaming: ":naming/", KindConfig: ":config/"} {
				text := n[0] + ":" + n[1] + prefix + n[2]
				if got, want := Covers(p, Resource{n[0], n[1], n[2], kind}), expression.MatchString(text); got != want {
					t.Errorf("%q covers %q: %t, Nacos says %t", p, text, got, want)
				}
			}
		}
	}
}
