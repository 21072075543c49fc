package wildcard

import (
	"regexp"
	"strings"
	"testing"
)

func FuzzMatch(f *testing.F) {
	for _, seed := range [][2]string{{"a*a", "a"}, {"*", ""}, {"a**b*", "ab"}, {"*ab*ab", "abab"}, {"a_b", "a-b"}} {
		f.Add(seed[0], seed[1])
	}
	f.Fuzz(func(t *testing.T, pattern, text string) {
		oracle, err := regexp.Compile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$")
		if err != nil || strings.ContainsAny(pattern, "\\\uFFFD") {
			return
		}
		if got := Match(pattern, text); got != oracle.MatchString(text) {
			t.Errorf("Match(%q, %q) = %t", pattern, text, got)
		}
	})
}
