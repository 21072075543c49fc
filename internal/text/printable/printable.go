// Package printable escapes the characters that a terminal would interpret.
package printable

import (
	"fmt"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// JSON escapes what encoding/json lets through in its output: DEL, the C1 controls, the marks that change the
// direction of text, and all else that is not graphic. The result decodes to the same value.
func JSON(encoded []byte) []byte {
	out := make([]byte, 0, len(encoded)+1) // callers append a newline
	for _, r := range string(encoded) {
		if r == '\n' || unicode.IsGraphic(r) {
			out = utf8.AppendRune(out, r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			out = fmt.Appendf(out, `\u%04x`, unit)
		}
	}
	return out
}
