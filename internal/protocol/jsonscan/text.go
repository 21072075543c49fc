package jsonscan

import (
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// IsNull tells whether the value is JSON's null.
func (v Value) IsNull() bool { return v.kind == 'n' }

// Scalar is a string's content, or the source text of a number or boolean; ok is false
// for null, objects and arrays.
func (v Value) Scalar() (text string, ok bool) {
	switch v.kind {
	case '"':
		return unquote(v.Raw), true
	case '0', 't', 'f':
		return v.Raw, true
	}
	return "", false
}

// unquote decodes a string literal that stringLen accepted. A lone surrogate becomes
// the replacement character.
//
// jsontext.AppendUnquote does not fit. It replaces bytes that are not UTF-8, which a Nacos client may send in another
// charset, and its result needs a second copy, for which no memory is reserved.
func unquote(literal string) string {
	s := literal[1 : len(literal)-1]
	for i := 0; i < len(s); i++ {
		if s[i] == '\\' {
			return unquoteEscapes(s, i)
		}
	}
	return s
}

func unquoteEscapes(s string, first int) string {
	var out strings.Builder
	out.Grow(len(s))
	out.WriteString(s[:first])
	for i := first; i < len(s); i++ {
		if s[i] != '\\' {
			out.WriteByte(s[i])
			continue
		}
		i++
		switch s[i] {
		case 'b':
			out.WriteByte('\b')
		case 'f':
			out.WriteByte('\f')
		case 'n':
			out.WriteByte('\n')
		case 'r':
			out.WriteByte('\r')
		case 't':
			out.WriteByte('\t')
		case 'u':
			r, n := unicodeEscape(s[i+1:])
			out.WriteRune(r)
			i += n
		default:
			out.WriteByte(s[i])
		}
	}
	return out.String()
}

// unicodeEscape decodes the digits after `\u`, with a second escape when both form a
// surrogate pair, and returns how many bytes of s it took.
func unicodeEscape(s string) (rune, int) {
	r, _ := hex4(s)
	if !utf16.IsSurrogate(r) {
		return r, 4
	}
	if len(s) >= 10 && s[4] == '\\' && s[5] == 'u' {
		if low, ok := hex4(s[6:]); ok {
			if pair := utf16.DecodeRune(r, low); pair != utf8.RuneError {
				return pair, 10
			}
		}
	}
	return utf8.RuneError, 4
}

func hex4(s string) (rune, bool) {
	if len(s) < 4 {
		return 0, false
	}
	n, err := strconv.ParseUint(s[:4], 16, 32)
	return rune(n), err == nil
}
