package console

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

// passedOn is the status of the API behind the console in these tests.
const passedOn = http.StatusTeapot

func ask(method, target string, header http.Header) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, target, nil)
	r.Header = header
	Mount(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(passedOn) }), "").ServeHTTP(w, r)
	return w
}

func TestMount_RedirectsBrowsersOnly(t *testing.T) {
	browser := http.Header{"User-Agent": {"Mozilla/5.0"}, "Accept": {"text/html,*/*;q=0.8"}}
	java := http.Header{"User-Agent": {"Java/17"}, "Accept": {"text/html, image/gif, */*; q=.2"}}
	for _, c := range []struct {
		method, target string
		header         http.Header
		want           int
	}{
		{"GET", "/", browser, http.StatusFound},
		{"GET", "/nacos/", browser, http.StatusFound},
		{"GET", "/ui", nil, http.StatusFound},
		{"GET", "/", nil, passedOn},
		{"GET", "/nacos/", java, http.StatusOK},
		{"GET", "/nacos", nil, http.StatusOK},
		{"HEAD", "/nacos/index.html", nil, http.StatusOK},
		{"GET", "/nacos/other.html", nil, passedOn},
		{"POST", "/nacos/", browser, passedOn},
		{"GET", "/nacos/v1/ns/instance/list", browser, passedOn},
		{"GET", "/uix", browser, passedOn},
		{"GET", "/ui/service?name=a.js", nil, http.StatusOK},
		{"POST", "/ui/", nil, http.StatusMethodNotAllowed},
		{"GET", "/ui/assets/", nil, http.StatusNotFound},
		{"GET", "/ui/assets/gone.js", nil, http.StatusNotFound},
		{"GET", "/ui/assets/../../console.go", nil, http.StatusNotFound},
	} {
		w := ask(c.method, c.target, c.header)
		if w.Code != c.want || w.Code == http.StatusFound && resolve(t, c.target, w.Header().Get("Location")) != Path {
			t.Errorf("%s %s %v: %d %v, want %d", c.method, c.target, c.header, w.Code, w.Header(), c.want)
		}
	}
}

func TestPage_HasAStrictPolicyWithAFreshNonce(t *testing.T) {
	w := ask("GET", Path, nil)
	policy := w.Header().Get("Content-Security-Policy")
	nonce := regexp.MustCompile(`'nonce-(\w+)'`).FindStringSubmatch(policy)
	if nonce == nil || !strings.HasPrefix(policy, "default-src 'none'") || strings.Contains(policy, "unsafe") {
		t.Fatalf("policy %q", policy)
	}
	if !strings.Contains(w.Body.String(), nonce[1]) {
		t.Errorf("the page lacks the nonce of its policy:\n%s", w.Body)
	}
	if strings.Contains(ask("GET", Path, nil).Body.String(), nonce[1]) {
		t.Error("two pages have the same nonce")
	}
}

func TestAssets_AreServedInBothEncodingsWithinTheBudget(t *testing.T) {
	const budget = 330_000 // bytes for the first page, most of which are React and Mantine
	total, links := len(page), regexp.MustCompile(`/ui/assets/[^"]+`).FindAllString(string(page), -1)
	for _, link := range links {
		packed := ask("GET", link, http.Header{"Accept-Encoding": {"br, gzip;q=0.5"}})
		total += packed.Body.Len()
		reader, err := gzip.NewReader(packed.Body)
		if h := packed.Header(); err != nil || h.Get("Content-Encoding") != "gzip" || h.Get("Content-Type") == "" {
			t.Fatalf("%s: %d %v, %v", link, packed.Code, h, err)
		}
		want, err := io.ReadAll(reader)
		if err != nil {
			t.Fatalf("%s: %v", link, err)
		}
		for _, accept := range []string{"", "gzip; q=0"} {
			plain := ask("GET", link, http.Header{"Accept-Encoding": {accept}})
			if plain.Header().Get("Content-Encoding") != "" || plain.Body.String() != string(want) {
				t.Errorf("%s with Accept-Encoding %q is not the plain file", link, accept)
			}
		}
	}
	if len(links) < 2 || total > budget {
		t.Errorf("the page links %d files of %d bytes; the budget is %d", len(links), total, budget)
	}
}
