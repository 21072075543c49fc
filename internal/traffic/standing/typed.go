package standing

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// ParseTyped is Parse for what a user has written. It also refuses the syntax of other tools' selectors: taken literally,
// zone==a would drain nothing, and zone!=a|b everything. Apply does not use it, so it may change without a feature level.
func ParseTyped(given Selector) (Selector, error) {
	s, err := Parse(given)
	if err != nil {
		return s, err
	}
	for _, part := range [][2]string{{"namespace", s.Namespace}, {"group", s.Group}, {"service", s.Service}} {
		if strings.Contains(part[1], "*") {
			return s, registry.Invalid(part[0], part[1], "has a *, but a standing drain compares names exactly")
		}
	}
	for _, text := range s.Terms {
		t, _ := parseTerm(text) // only All fails, and has no words
		for _, word := range []string{t.key, t.value} {
			if mistake := mistakeIn(word); mistake != "" {
				return s, registry.Invalid("selector", text, mistake)
			}
		}
	}
	return s, nil
}

func mistakeIn(word string) string {
	switch {
	case strings.ContainsAny(word, "，|"):
		return isList
	case strings.Contains(word, "*"):
		return "has a *, but values are compared exactly"
	case strings.Trim(word, " \u00a0\u3000\"'“”‘’") != word:
		return "has a space or a quote around its key or value"
	case strings.Trim(word, "!！~<>\\") != word, strings.Contains(word, "="):
		return "must have exactly one operator, = or !="
	}
	return ""
}
