package configmsg

import (
	"cmp"
	"strings"
	"unsafe"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxSigned is longer than any valid name or pattern, however it is escaped.
const maxSigned = 8 << 10

// Headers are those of a request.
type Headers map[string]string

// Get looks a header up in any case, as Nacos does.
func (h Headers) Get(name string) string {
	for key, value := range h {
		if strings.EqualFold(key, name) {
			return value
		}
	}
	return ""
}

// Signed returns the tenant and group that the signature of a request covers, and builds nothing else
// of its body. What is wrong with the body is for Decode to say.
func Signed(kind string, body []byte) (tenant, group string) {
	object := bodyText(body)
	switch kind {
	case TypeListen:
		first, _ := strings.CutPrefix(jsonscan.SkipSpace(member(object, "configListenContexts")), "[")
		return shortText(member(first, "tenant")), ""
	case TypeFuzzyWatch:
		namespace, _, _ := strings.Cut(shortText(member(object, "groupKeyPattern")), ">>")
		return cmp.Or(namespace, registry.DefaultNamespace), ""
	}
	return shortText(member(object, "tenant")), shortText(member(object, "group"))
}

// member is the text that follows the last member of a name in the object at the front of s. Unlike
// package jsonscan it does not unescape names, and so allocates nothing.
func member(s, name string) (rest string) {
	for i, depth := 0, 0; i < len(s); i++ {
		switch s[i] {
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth <= 0 {
				return rest
			}
		case '"':
			start := i + 1
			for i++; i < len(s) && s[i] != '"'; i++ {
				if s[i] == '\\' {
					i++
				}
			}
			if depth == 1 && i < len(s) && s[start:i] == name {
				if value, named := strings.CutPrefix(jsonscan.SkipSpace(s[i+1:]), ":"); named {
					rest = value
				}
			}
		}
	}
	return rest
}

// shortText is the scalar at the front of s, "" if there is none.
func shortText(s string) string {
	v, _, _ := jsonscan.ReadValue(s[:min(len(s), maxSigned)])
	text, _ := v.Scalar()
	return text
}

// bodyText spares the copy of a body, which nobody modifies.
func bodyText(body []byte) string { return unsafe.String(unsafe.SliceData(body), len(body)) }
