package request

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxParams bounds the parameters of one request; a Nacos client sends about 15.
const maxParams = 1000

var errTooManyParams = registry.Invalid("parameters", "more than "+strconv.Itoa(maxParams), "too many parameters")

// maxRawObjects bounds how many unescaped JSON values of one text are looked for.
const maxRawObjects = 8

// Params are the parameters of a request, query before body. The zero value is empty
// and reset makes it so again, keeping its memory.
type Params struct {
	list []param
	// ignoresBody says that the request has a body whose type holds no parameters.
	ignoresBody bool
}

type param struct{ key, value string }

func (p *Params) reset() {
	clear(p.list)
	p.list = p.list[:0]
	p.ignoresBody = false
}

// Get is the value of key: the first of several, so that the query wins over the
// body. Missing: "" and false.
func (p *Params) Get(key string) (string, bool) {
	for i := range p.list {
		if p.list[i].key == key {
			return p.list[i].value, true
		}
	}
	return "", false
}

// HasOnly reports whether every parameter has one of some names, and the request has no body that was ignored.
func (p *Params) HasOnly(names []string) bool {
	other := func(one param) bool { return !slices.Contains(names, one.key) }
	return !p.ignoresBody && !slices.ContainsFunc(p.list, other)
}

// parse adds the pairs of a query string or form body. It is lenient, since clients
// send bodies that were never escaped (Go SDK 1.x): `;` is an ordinary character, a
// value with a broken escape is taken as it is, and a value that starts with a raw
// `{` keeps its `+` and, when it is a whole JSON object, its `&` too. Everything is
// decoded once. The values share memory with text.
func (p *Params) parse(text string) error {
	objects := 0 // raw objects looked for; each look may read to the end of text
	for text != "" {
		var key, value string
		key, value, text = cutPair(text, &objects)
		if key == "" && value == "" {
			continue
		}
		if len(p.list) == maxParams {
			return errTooManyParams
		}
		p.list = append(p.list, param{Unescape(key, true), Unescape(value, !strings.HasPrefix(value, "{"))})
	}
	return nil
}

// cutPair takes one pair off the front of text, undecoded. Apart from raw objects it
// looks no further than the pair, so that a text of many pairs takes linear time.
func cutPair(text string, objects *int) (key, value, rest string) {
	pair, rest, _ := strings.Cut(text, "&")
	key, value, _ = strings.Cut(pair, "=")
	if !strings.HasPrefix(value, "{") || *objects == maxRawObjects {
		return key, value, rest
	}
	*objects++
	after := text[len(key)+1:]
	if n := rawObject(after); n > 0 {
		return key, after[:n], strings.TrimPrefix(after[n:], "&")
	}
	return key, value, rest
}

// rawObject is the length of the JSON object at the front of text when a pair ends
// right after it, else 0.
func rawObject(text string) int {
	v, rest, ok := jsonscan.ReadValue(text)
	if !ok || (rest != "" && rest[0] != '&') {
		return 0
	}
	return len(v.Raw)
}

// Unescape decodes percent escapes and, if plus is set, `+`. Text with a broken
// escape is returned as it is.
func Unescape(s string, plus bool) string {
	unescape := url.PathUnescape
	if plus {
		unescape = url.QueryUnescape
	}
	text, err := unescape(s)
	if err != nil {
		return s
	}
	return text
}
