package wildcard

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"
)

// window is how many bytes of a text a Finder folds at a time.
const window = 8 << 10

// Finder looks for a pattern anywhere in long texts, in any case, without copying them. It is not safe for
// concurrent use.
type Finder struct {
	parts  [][]byte
	folded []byte
}

// NewFinder takes a pattern in which `*` stands for any text.
func NewFinder(pattern string) *Finder {
	return &Finder{parts: bytes.FieldsFunc([]byte(Fold(pattern)), func(r rune) bool { return r == '*' })}
}

// In reports whether some part of a text matches the pattern.
func (f *Finder) In(text string) bool {
	f.folded = f.folded[:0]
	rest := f.folded
	for _, part := range f.parts {
		for {
			var found bool
			tail := rest[max(0, len(rest)-len(part)+1):] // a match may begin here and end in the next window
			if _, rest, found = bytes.Cut(rest, part); found {
				break
			}
			if text == "" {
				return false
			}
			f.folded, text = foldWindow(append(f.folded[:0], tail...), text)
			rest = f.folded
		}
	}
	return true
}

// foldWindow appends the beginning of text to folded, and returns the rest of text.
func foldWindow(folded []byte, text string) ([]byte, string) {
	for i, r := range text {
		if i >= window {
			return folded, text[i:]
		}
		folded = utf8.AppendRune(folded, fold(r))
	}
	return folded, ""
}

// Fold returns the same text for texts that differ only in case.
func Fold(text string) string { return strings.Map(fold, text) }

func fold(r rune) rune {
	switch {
	case r >= utf8.RuneSelf:
		return unicode.ToLower(unicode.ToUpper(r))
	case 'A' <= r && r <= 'Z':
		return r + 'a' - 'A'
	}
	return r
}
