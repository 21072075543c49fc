package fastpath

import (
	"bufio"
	"io"
	"net/http"
	"reflect"
	"strings"
	"testing"
)

const (
	post = "POST /fast?a=1 HTTP/1.1\r\nHost: n\r\n"
	get  = "GET /fast HTTP/1.1\r\nHost: n\r\n\r\n"
)

var plainRequests = map[string]string{
	"get":         get,
	"empty query": "DELETE /fast? HTTP/1.1\r\nhost:n:8848\r\n\r\n",
	"raw query":   "PUT /fast?m={\"a\":1}&b=%zz;#? HTTP/1.1\r\nHost: [::1]\r\n\r\n",
	"body":        post + "content-length: \t04 \r\n\r\n\r\n\r\n",
	"close":       post + "Connection: close\r\n\r\n",
	"Java": post + "RequestId: 1\r\nCache-Control: no-cache\r\nPragma: no-cache\r\nConnection: keep-alive\r\n" +
		"Accept: text/html, *; q=.2\r\nEmpty:\r\n\r\n",
}

var otherRequests = map[string]string{
	"other path":         "GET /other HTTP/1.1\r\nHost: n\r\n\r\n",
	"escaped path":       "GET /f%61st HTTP/1.1\r\nHost: n\r\n\r\n",
	"absolute target":    "GET http://m/fast HTTP/1.1\r\nHost: n\r\n\r\n",
	"space in target":    "GET /fast?a b HTTP/1.1\r\nHost: n\r\n\r\n",
	"other method":       "PATCH /fast HTTP/1.1\r\nHost: n\r\n\r\n",
	"HTTP/1.0":           "GET /fast HTTP/1.0\r\nHost: n\r\n\r\n",
	"no host":            "GET /fast HTTP/1.1\r\n\r\n",
	"bad host":           "GET /fast HTTP/1.1\r\nHost: a/b\r\n\r\n",
	"two hosts":          post + "Host: m\r\n\r\n",
	"chunked":            post + "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
	"chunked and length": post + "Content-Length: 1\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n",
	"two lengths":        post + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
	"signed length":      post + "Content-Length: +1\r\n\r\na",
	"space before colon": post + "Content-Length : 1\r\n\r\na",
	"bare LF":            post + "A: b\nContent-Length: 1\r\n\r\na",
	"bare CR":            post + "A: b\rContent-Length: 1\r\n\r\na",
	"folded":             post + "A: b\r\n Content-Length: 1\r\n\r\n",
	"expect":             post + "Expect: 100-continue\r\nContent-Length: 1\r\n\r\na",
	"upgrade":            post + "Upgrade: h2c\r\n\r\n",
	"connection list":    post + "Connection: keep-alive, close\r\n\r\n",
	"pragma alone":       post + "Pragma: no-cache\r\n\r\n",
	"long body":          post + "Content-Length: 5000\r\n\r\n" + strings.Repeat("a", 5000),
	"long header":        post + "A: " + strings.Repeat("a", 5000) + "\r\n\r\n",
}

func testParser(t testing.TB) *parser {
	return new(newParser(t.Context(), map[string]bool{"/fast": true}, ""))
}

func TestParser_AcceptsOnlyPlainRequests(t *testing.T) {
	p := testParser(t)
	for name, text := range otherRequests {
		if _, ok := p.parse([]byte(text)); ok {
			t.Errorf("%s: accepted", name)
		}
	}
	for name, text := range plainRequests {
		if size, ok := p.parse([]byte(text + get)); !ok || size != len(text) {
			t.Errorf("%s: size %d, %v; want %d", name, size, ok, len(text))
		}
		for n := range len(text) {
			if size, ok := p.parse([]byte(text[:n])); !ok || size <= n || size > len(text) {
				t.Errorf("%s: with %d of %d bytes it waits for %d, %v", name, n, len(text), size, ok)
			}
		}
	}
}

// FuzzParser checks that net/http reads the same request from the same bytes, and that nothing of
// the request before remains.
func FuzzParser(f *testing.F) {
	for _, requests := range []map[string]string{plainRequests, otherRequests} {
		for _, text := range requests {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		p := testParser(t)
		p.parse([]byte(post + "Authorization: secret\r\nConnection: close\r\nContent-Length: 1\r\n\r\na"))
		size, ok := p.parse([]byte(text))
		if !ok || size > len(text) {
			return
		}
		in := bufio.NewReader(strings.NewReader(text))
		reference, err := http.ReadRequest(in)
		if err != nil {
			t.Fatalf("accepted what net/http refuses: %v", err)
		}
		if got, want := contents(&p.request), contents(reference); !reflect.DeepEqual(got, want) {
			t.Errorf("got  %v\nwant %v", got, want)
		}
		if rest, _ := io.ReadAll(in); string(rest) != text[size:] {
			t.Errorf("left %q, net/http leaves %q", text[size:], rest)
		}
	})
}

func contents(r *http.Request) []any {
	body, err := io.ReadAll(r.Body)
	return []any{r.Method, r.RequestURI, *r.URL, r.Proto, r.Host, r.Header, r.Close, r.ContentLength, string(body), err}
}
