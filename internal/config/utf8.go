package config

import (
	"strings"
	"unicode/utf8"
)

// RepairUTF8 replaces what is not UTF-8 by U+FFFD, as often as Java's decoder does: once for each
// sequence that breaks off or encodes a surrogate, and once for each other stray byte.
func RepairUTF8(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	var b strings.Builder
	size := 0
	for _, r := range text { // at least one replacement for each broken sequence
		size += utf8.RuneLen(r)
	}
	b.Grow(size)
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		if r == utf8.RuneError && size == 1 {
			size = brokenSequence(text)
		}
		b.WriteRune(r)
		text = text[size:]
	}
	return b.String()
}

// brokenSequence is the length of the invalid sequence at the start of text.
func brokenSequence(text string) int {
	first, low, high := text[0], byte(0x80), byte(0xBF)
	switch {
	case first < 0xE0 || first > 0xF4:
		return 1
	case first == 0xE0:
		low = 0xA0
	case first == 0xF0:
		low = 0x90
	case first == 0xF4:
		high = 0x8F
	}
	size := 1
	for size < min(3, len(text)) && text[size] >= low && text[size] <= high {
		size, low, high = size+1, 0x80, 0xBF
	}
	return size
}
