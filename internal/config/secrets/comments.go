package secrets

import (
	"regexp"
	"strings"
)

// derPrefix is how an RSA key of a usual length begins in Base64.
const derPrefix = "MII"

// commentStart finds a comment that has a line to itself, or follows a setting.
var commentStart = regexp.MustCompile(`^\s*[#!/;*]|\s(?:#|//|/\*)|<!--`)

// commentWord keeps a URL, a path with an extension or a dotted name in one piece.
var commentWord = regexp.MustCompile(`[\w+/=]+(?:(?:[.-]|:/|@)[\w+/=]+)*`)

var base64Word = regexp.MustCompile(`^[A-Za-z0-9+/]{20,}={0,2}$`)

// keysInComment finds the keys that stand in the prose of a suspect line's comment, such as "# private key MIIEvQ…".
func keysInComment(line string) (spans []span) {
	marker := commentStart.FindStringIndex(line)
	if marker == nil {
		return nil
	}
	start := marker[1]
	comment := line[start:]
	for _, m := range commentWord.FindAllStringIndex(comment, -1) {
		text := comment[m[0]:m[1]]
		if base64Word.MatchString(text) && strings.ContainsAny(text, "0123456789") {
			spans = append(spans, span{start + m[0], start + m[1]})
		}
	}
	return spans
}
