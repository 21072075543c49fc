// Package wildcard matches the patterns of permissions and searches.
package wildcard

import "strings"

// Match reports whether a whole text matches a pattern in which `*` stands for any text. It takes
// time linear in both for each star.
func Match(pattern, text string) bool {
	first, rest, star := strings.Cut(pattern, "*")
	if !star {
		return pattern == text
	}
	text, ok := strings.CutPrefix(text, first)
	for ok {
		var part string
		if part, rest, star = strings.Cut(rest, "*"); !star {
			return strings.HasSuffix(text, part)
		}
		_, text, ok = strings.Cut(text, part)
	}
	return false
}
