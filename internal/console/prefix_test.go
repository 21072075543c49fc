package console

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// resolve returns the path that a browser at base goes to for reference.
func resolve(t *testing.T, base, reference string) string {
	t.Helper()
	from, err := url.Parse(base)
	if err != nil {
		t.Fatal(err)
	}
	to, err := from.Parse(reference)
	if err != nil {
		t.Fatal(err)
	}
	return to.Path
}

func TestPage_LinksItsFilesUnderAnyPrefixAndAtAnyDepth(t *testing.T) {
	for _, target := range []string{"/ui/", "/ui/service?service=a/b", "/ui/a/b/", "/ui/a%2Fb"} {
		links := regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllStringSubmatch(ask("GET", target, nil).Body.String(), -1)
		if len(links) < 2 {
			t.Fatalf("%s links %v", target, links)
		}
		for _, link := range links {
			path, below := strings.CutPrefix(resolve(t, "/tools/x"+target, link[1]), "/tools/x")
			if !below || !strings.HasPrefix(path, "/ui/assets/") || ask("GET", path, nil).Code != http.StatusOK {
				t.Errorf("%s links %s", target, link[1])
			}
		}
	}
}

func TestMount_KnowsTheContextPath(t *testing.T) {
	handler := Mount(http.NotFoundHandler(), "/a/b")
	get := func(target string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)
		r.Header = http.Header{"User-Agent": {"Mozilla/5.0"}, "Accept": {"text/html"}}
		handler.ServeHTTP(w, r)
		return w
	}
	for _, target := range []string{"/", "/ui", "/a/b", "/a/b/", "/a/b/index.html"} {
		if got := resolve(t, "/tools"+target, get(target).Header().Get("Location")); got != "/tools/ui/" {
			t.Errorf("%s leads to %s", target, got)
		}
	}
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", "/a/b/index.html", nil))
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `href="../../ui/"`) {
		t.Errorf("a start script gets %d %s", w.Code, w.Body)
	}
	if body := get(Path).Body.String(); !strings.Contains(body, `name="context-path" content="/a/b"`) {
		t.Errorf("the page lacks the context path:\n%s", body)
	}
}

// An SDK whose context path is /ui would take the page for its configuration.
func TestMount_PassesConfigurationReadsOn(t *testing.T) {
	if w := ask("GET", "/ui/v1/cs/configs?dataId=a&group=g", nil); w.Code != passedOn {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}
