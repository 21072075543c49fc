package link

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
)

func parseText(t *testing.T, text string) (Settings, error) {
	t.Helper()
	v, err := yamldoc.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return ParseSettings(v)
}

func TestParseSettings_ReadsListsAndSingleValues(t *testing.T) {
	t.Setenv("HOME", "/home/a")
	want := []Link{{
		Name: "l", Servers: []string{"https://a:1", "https://b:1"}, TokenFile: "/home/a/t", CAFile: "ca", CertFile: "c", KeyFile: "k",
		Mirror: []Mirror{{"public", "007"}}, Lend: []string{"public", "no"}, TTL: 24 * time.Hour,
	}}
	for _, keys := range []string{
		"servers: [https://a:1, https://b:1]\n  mirror: [{from: public, to: 007}]\n  lend: [public, no]",
		"Servers: https://a:1 https://b:1\n  mirror: {From: public, to: 007}\n  lend: public, no",
	} {
		s, err := parseText(t, "- name: l\n  token-file: ~/t\n  ca-file: ca\n  cert-file: c\n  key-file: k\n  ttl: 1d\n  "+keys)
		if err != nil || !reflect.DeepEqual(s.Links, want) {
			t.Errorf("%s: got %+v, %v", keys, s.Links, err)
		}
	}
}

func TestParseSettings_NamesTheLineAndNoSecret(t *testing.T) {
	const start = "- name: l\n  lend: public\n  "
	const valid = start + "servers: http://a:1\n  "
	for text, want := range map[string]string{
		"name: l":                                 "line 1: must be a list",
		"- SECRET":                                "line 1: a link has the keys",
		start:                                     "line 1: servers: must list",
		start + "servers: a:8848":                 "line 3: servers: server 1 must be a URL",
		start + "servers: http://u:SECRET@a":      "line 3: servers: server 1 must not contain an account",
		valid + "ca-file: ca":                     "line 3: servers: server 1 must begin with https",
		valid + "token: SECRET":                   "line 4: token: is a secret",
		valid + "token-file:":                     "line 4: token-file: must name a file",
		valid + "mirrors: []":                     `line 4: unknown key: "mirrors"`,
		valid + "mirror: [public]":                "line 4: mirror: must be a list of pairs",
		valid + "mirror: [{from: a}]":             "line 4: mirror: must be a list of pairs",
		valid + "mirror: [{from: a, to: public}]": "line 4: mirror: public cannot be a mirror",
		valid + "ttl: 0":                          "line 4: ttl: must be",
		valid + "ttl: 900":                        "line 4: ttl: must be",
		valid + "ttl: 30s":                        "line 4: ttl: must be",
		valid + "\n" + valid:                      "line 5: name: another link",
	} {
		_, err := parseText(t, text)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
