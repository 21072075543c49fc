package contextpath

import (
	"strings"
	"testing"
)

func TestParse_TakesOrdinarySpellings(t *testing.T) {
	for text, want := range map[string]Path{
		"": "/nacos", "/nacos": "/nacos", "nacos/": "/nacos", "/": "", " / ": "", "registry": "/registry",
		"/registry/": "/registry", "/registry\r\n": "/registry", "/a/b": "/a/b", "/api/nacos": "/api/nacos",
		"/uix": "/uix", "/v1.2_x-y~": "/v1.2_x-y~",
	} {
		if got, err := Parse(text); got != want || err != nil {
			t.Errorf("%q: %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestParse_NamesWhatIsWrong(t *testing.T) {
	for want, texts := range map[string][]string{
		"collides": {"api", "/api/", "/api/v1", "/api/v1/x", "/ui", "/ui/x", "/metrics", "/livez", "/readyz/"},
		"such as":  {"http://host/nacos", "/a//b", "/a/../b", ".", "/a b", "/:x", "/*", "/a?b", "/a%2Fb", `\a`, "/注册", `"/a"`},
	} {
		for _, text := range texts {
			if got, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %q, %v; want an error with %q", text, got, err, want)
			}
		}
	}
}
