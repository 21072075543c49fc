package secrets

import (
	"regexp"
	"strings"
)

// derPrefix is how an RSA key of a usual length begins in Base64.
const derPrefix = "MII"

// commentWord keeps a URL, a path with an extension or a dotted name in one piece.
var commentWord = regexp.MustCompile(`[!-9;-~]+(?::[!-~]+)?`)

var base64Word = regexp.MustCompile(`^[A-Za-z0-9+/]{20,}={0,2}$`)

// keysInComment finds the keys that stand in the prose of a suspect comment, such as "# private key MIIEvQ…".
func keysInComment(line string) (spans []span) {
	for _, m := range commentWord.FindAllStringIndex(line, -1) {
		text := strings.TrimLeft(line[m[0]:m[1]], "#!")
		if base64Word.MatchString(text) && strings.ContainsAny(text, "0123456789") {
			spans = append(spans, span{m[1] - len(text), m[1]})
		}
	}
	return spans
}
