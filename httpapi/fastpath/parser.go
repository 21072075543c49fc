package fastpath

import (
	"bytes"
	"context"
	"net/http"
	"net/textproto"
	"net/url"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// maxFields bounds the header fields of a request, and so the map that its connection keeps.
const maxFields = 32

// parser reads the subset of HTTP/1.1 (RFC 9112) that has only one interpretation. What it accepts,
// net/http reads the same way. It reuses one request; strings taken from that stay valid.
type parser struct {
	paths map[string]bool

	request http.Request
	url     url.URL
	body    body
	header  http.Header
	values  []string // the memory of header's values
	blank   *http.Request
}

type body struct{ strings.Reader }

func (*body) Close() error { return nil }

func newParser(ctx context.Context, paths map[string]bool, remote string) parser {
	blank := http.Request{Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, RemoteAddr: remote, Body: http.NoBody}
	return parser{paths: paths, header: make(http.Header), blank: blank.WithContext(ctx)}
}

// parse reads the request at the start of in and returns its size. A size above len(in) is the least
// that must arrive before the next try. ok is false for a request that is not for the fast path.
func (p *parser) parse(in []byte) (size int, ok bool) {
	end := bytes.Index(in, []byte("\r\n\r\n"))
	if end < 0 {
		return len(in) + 1, len(in) < maxRequest
	}
	p.request = *p.blank
	line, fields, _ := strings.Cut(string(in[:end]), "\r\n")
	if !p.requestLine(line) || !p.fields(fields) {
		return 0, false
	}
	head := end + len("\r\n\r\n")
	size = head + int(p.request.ContentLength)
	if head < size && size <= len(in) {
		p.body.Reset(string(in[head:size]))
		p.request.Body = &p.body
	}
	return size, size <= maxRequest
}

func (p *parser) requestLine(line string) bool {
	line, isHTTP11 := strings.CutSuffix(line, " HTTP/1.1")
	method, target, _ := strings.Cut(line, " ")
	path, query, hasQuery := strings.Cut(target, "?")
	p.url = url.URL{Path: path, RawQuery: query, ForceQuery: hasQuery && query == ""}
	p.request.Method, p.request.RequestURI, p.request.URL = method, target, &p.url
	switch method {
	case http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete:
		return isHTTP11 && p.paths[path] && visibleASCII(query)
	}
	return false
}

func (p *parser) fields(text string) bool {
	clear(p.header)
	clear(p.values)
	p.values, p.request.Header = p.values[:0], p.header
	for text != "" {
		var line string
		line, text, _ = strings.Cut(text, "\r\n")
		name, value, found := strings.Cut(line, ":")
		if !found || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) ||
			!p.field(textproto.CanonicalMIMEHeaderKey(name), textproto.TrimString(value)) {
			return false
		}
	}
	// net/http derives a missing Cache-Control from Pragma.
	return p.request.Host != "" && (p.header["Pragma"] == nil || p.header["Cache-Control"] != nil)
}

// field takes one header field. It declines a repeated one, and any that changes the framing.
func (p *parser) field(name, value string) bool {
	switch name {
	case "Transfer-Encoding", "Trailer", "Expect", "Upgrade":
		return false
	case "Host":
		first := p.request.Host == ""
		p.request.Host = value
		return first && value != "" && httpguts.ValidHostHeader(value)
	case "Content-Length":
		length, err := strconv.ParseUint(value, 10, 16)
		if err != nil {
			return false
		}
		p.request.ContentLength = int64(length)
	case "Connection":
		p.request.Close = value == "close"
		if !p.request.Close && value != "keep-alive" && value != "Keep-Alive" {
			return false
		}
	}
	p.values = append(p.values, value)
	n := len(p.values)
	p.header[name] = p.values[n-1 : n : n]
	return len(p.header) == n && n <= maxFields
}

func visibleASCII(s string) bool {
	for i := range len(s) {
		if s[i] <= ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}
