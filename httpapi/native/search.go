package native

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// search is what somebody has typed into a search field.
type search struct {
	text string
	// pattern is the text in lower case between two stars.
	pattern string
	wholeIP bool
}

func newSearch(text string) search {
	_, isIP := ipaddr.Parse(text)
	return search{text, "*" + strings.ToLower(text) + "*", isIP && !strings.HasSuffix(text, "::")}
}

// inName matches any part of a name in any case, with * for any text.
func (s search) inName(name string) bool { return wildcard.Match(s.pattern, strings.ToLower(name)) }

// inAddress matches a complete address exactly, so that 10.0.0.1 does not find 10.0.0.10, and else its start.
func (s search) inAddress(ip string, port uint16) bool {
	switch {
	case s.wholeIP:
		return fitsIP(s.text, ip)
	case strings.Contains(s.text, "*"):
		return anySpelling(ip, func(text string) bool { return wildcard.Match(strings.ToLower(s.text), text) })
	}
	return startsAddress(s.text, ip, port)
}

// nearest is the first of the names that is one typing error from a text, or "".
func nearest(text string, names []string) string {
	text = strings.ToLower(strings.Trim(text, "*"))
	if i := slices.IndexFunc(names, func(name string) bool { return text != "" && explain.Similar(text, strings.ToLower(name)) }); i >= 0 {
		return names[i]
	}
	return ""
}

// didYouMean ends a sentence.
func didYouMean(text string, names []string) string {
	if name := nearest(text, names); name != "" {
		return "; did you mean " + name + "?"
	}
	return ""
}
