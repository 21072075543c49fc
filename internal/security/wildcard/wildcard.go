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

// Overlap reports whether some text matches both patterns.
func Overlap(a, b string) bool {
	headA, _, starA := strings.Cut(a, "*")
	headB, _, starB := strings.Cut(b, "*")
	switch {
	case !starA:
		return Match(b, a)
	case !starB:
		return Match(a, b)
	}
	// Whatever lies between the stars of one pattern fits into a star of the other.
	tailA, tailB := a[strings.LastIndexByte(a, '*')+1:], b[strings.LastIndexByte(b, '*')+1:]
	return (strings.HasPrefix(headA, headB) || strings.HasPrefix(headB, headA)) &&
		(strings.HasSuffix(tailA, tailB) || strings.HasSuffix(tailB, tailA))
}
