package link

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

const linksFile = `links:
  - name: east-west
    servers: [https://10.2.0.1:8848, https://10.2.0.2:8848]
    token-file: west.token
    mirror:
      - {from: public, to: west}
      - {from: prod, to: west-prod}
    lend:
      - public
      - prod
    ttl: 4h
`

func writeLinks(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func loaded(t *testing.T) Settings {
	t.Helper()
	path := filepath.Join(t.TempDir(), "links.yaml")
	writeLinks(t, path, linksFile)
	s, err := Settings{File: path}.Load()
	if err != nil || len(s.Links) != 1 {
		t.Fatalf("%+v, %v", s, err)
	}
	return s
}

func TestReload_TakesOnlyAddedNamespacesAndANewTTL(t *testing.T) {
	s := loaded(t)
	but := func(old, new string) string { return strings.Replace(linksFile, old, new, 1) }
	for _, c := range []struct {
		content string
		changed bool
		problem string
	}{
		{content: "\ufeff# a comment\r\n" + strings.ReplaceAll(linksFile, "\n", "\r\n")},
		{content: but("links:\n", "")},
		{content: but("- public\n      - prod", "- prod\n      - public")},
		{content: but("4h", "15m"), changed: true},
		{content: but("- public\n", "- public\n      - lab\n"), changed: true},
		{content: but("mirror:\n", "mirror:\n      - {from: lab, to: west-lab}\n"), changed: true},
		{content: but("- prod", "- lab"), problem: "no longer exports prod, which needs a restart"},
		{content: but("to: west}", "to: w}"), problem: "no longer mirrors public to west"},
		{content: but("10.2.0.2", "10.2.0.3"), problem: "other servers"},
		{content: but("west.token", "new.token"), problem: "other files"},
		{content: but("east-west", "sites"), problem: "link sites is new"},
		{content: "links: []", problem: "link east-west is removed"},
		{content: but("4h", "4"), problem: "line 11: ttl"},
		{content: but("- public\n", "- public\n      - west\n"), problem: "west is a mirror"},
		{content: linksFile + "log-level: debug\n", problem: `line 12: "log-level" is not expected`},
		{content: "east-west", problem: "line 1: the file has only the key links"},
		{content: "# later\n", problem: "has no link"},
		{content: linksFile + strings.Repeat("#", maxFileBytes), problem: "too large"},
	} {
		writeLinks(t, s.File, c.content)
		next, changed, err := s.Reload()
		switch {
		case changed != c.changed || (err == nil) != (c.problem == ""):
			t.Errorf("%.400s\nchanged: %t, %v", c.content, changed, err)
		case err != nil && (!strings.Contains(err.Error(), c.problem) || !reflect.DeepEqual(next, s)):
			t.Errorf("want %q and the old links, got %v and %+v", c.problem, err, next)
		}
	}
}

func TestReload_RefusesAFileThatIsCutShortOrGone(t *testing.T) {
	s := loaded(t)
	for size := range len(linksFile) - 1 {
		writeLinks(t, s.File, linksFile[:size])
		if _, changed, err := s.Reload(); changed || err == nil {
			t.Errorf("taken:\n%s", linksFile[:size])
		}
	}
	s.File += ".gone"
	if _, _, err := s.Reload(); err == nil || !strings.Contains(err.Error(), s.File) {
		t.Errorf("got %v for a missing file", err)
	}
}
